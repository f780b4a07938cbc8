package io.dunlin.cli.demo;

import com.sun.net.httpserver.SimpleFileServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/**
 * Serves a directory with the JDK's file server, on all addresses. Its arguments are the port and the directory. The JDK's
 * own launcher resolves the host's name for its banner, and exits if it cannot, as in a namespace without the host's DNS.
 */
final class JdkServe {
    static final String READY = "serving";

    private JdkServe() {}

    public static void main(String[] arguments) {
        var address = new InetSocketAddress((InetAddress) null, Integer.parseInt(arguments[0]));
        SimpleFileServer.createFileServer(
                        address, Path.of(arguments[1]).toAbsolutePath(), SimpleFileServer.OutputLevel.NONE)
                .start();
        System.out.println(READY);
    }
}
