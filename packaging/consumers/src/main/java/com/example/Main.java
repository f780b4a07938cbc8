package com.example;

import io.dunlin.node.NodeConfig;
import io.dunlin.overlay.Overlay;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;

/** Calls a server over an encrypted overlay, and starts a swarm, whose state goes into the given directory. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException {
        System.out.println("Java " + Runtime.version().feature());
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        try (var web = Overlay.named("web").key(key).address("127.0.245.1").start();
                var app = Overlay.named("app").key(key).join(web.joinAddress()).start();
                var listener = web.serverSocketFactory().createServerSocket(80);
                var client = app.socketFactory().createSocket("web", 80);
                var server = listener.accept()) {
            client.getOutputStream().write(42);
            System.out.println("received " + server.getInputStream().read());
        }

        var node = NodeConfig.named("manager").dataPath("127.0.245.3").underlayMtu(1500);
        try (var manager =
                SwarmNode.init(SwarmConfig.of(node, Path.of(arguments[0])).listen("127.0.245.3"))) {
            var network = manager.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
            System.out.println("created " + network.name());
        }
    }
}
