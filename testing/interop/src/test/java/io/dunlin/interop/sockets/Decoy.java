package io.dunlin.interop.sockets;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.util.List;

/**
 * Runs without the agent on a host that also has the address of {@link OverlayServer}, and on the ports of the JVM's
 * proxies. It reports every contact, so any traffic that leaves the overlay shows in its output.
 */
public final class Decoy {
    static final int PROXY = 3128;

    private Decoy() {}

    public static void main(String[] arguments) throws IOException {
        for (int port : List.of(OverlayServer.ECHO, OverlayServer.UNUSED, OverlayServer.HTTP, PROXY)) {
            Servers.serve(new ServerSocket(port), peer -> {
                Steps.step("TCP " + port, () -> peer.getLocalAddress().getHostAddress());
                Steps.writeLine(peer, "host");
            });
            Servers.serve(new DatagramSocket(port), "host", from -> Steps.step("UDP " + port, from::getHostAddress));
        }
        System.out.println("ready");
        System.in.readAllBytes();
    }
}
