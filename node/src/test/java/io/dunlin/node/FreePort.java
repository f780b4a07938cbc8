package io.dunlin.node;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;

/** Finds a loopback UDP port that is currently unused. */
final class FreePort {
    private FreePort() {}

    static int find() {
        try (var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
