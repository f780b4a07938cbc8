package com.example;

import io.dunlin.overlay.Overlay;
import java.nio.file.Path;
import java.security.SecureRandom;

/** Makes an encrypted call, and then prints the refusals of what needs a swarm. */
public final class Alone {
    private Alone() {}

    /** Takes an address, a new state directory, and that of a swarm's member. */
    public static void main(String[] arguments) throws Exception {
        String address = arguments[0];
        byte[] key = SecureRandom.getSeed(32);
        try (var web = Overlay.named("web")
                        .key(key)
                        .address(address)
                        .state(Path.of(arguments[1]))
                        .start();
                var app = Overlay.named("app")
                        .key(key)
                        .address(address)
                        .join(web.joinAddress())
                        .start();
                var listener = web.serverSocketFactory().createServerSocket(80);
                var client = app.socketFactory().createSocket("web", 80);
                var server = listener.accept()) {
            client.getOutputStream().write(42);
            IO.println("received " + server.getInputStream().read());
            IO.println("uses " + web.node().socketKind());
        }
        try {
            Overlay.named("worker").token("SWMTKN-1");
        } catch (IllegalArgumentException e) {
            IO.println(e.getMessage());
        }
        try {
            Overlay.named("member")
                    .address(address)
                    .state(Path.of(arguments[2]))
                    .start()
                    .close();
        } catch (IllegalArgumentException e) {
            IO.println(e.getMessage());
        }
    }
}
