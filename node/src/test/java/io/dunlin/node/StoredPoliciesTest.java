package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.assertAllowed;
import static io.dunlin.node.PolicyNodes.assertRefused;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class StoredPoliciesTest {
    @Test
    void aNodeThatRestartsAloneEnforcesTheRulesThatItLearned(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("policies");
        NodeOptions options = NodeOptions.DEFAULT.policyFile(file);
        try (var nodes = new PolicyNodes(230)) {
            nodes.start(1, options).network(NETWORK);
            nodes.start(2).network(NETWORK).policies().set("db", AccessPolicy.allowFrom("endpoint=api:5432"));
            await(() -> Files.exists(file));
        }

        try (var nodes = new PolicyNodes(230)) {
            OverlayNetwork network = nodes.start(1, options).network(NETWORK.vni(4097));
            Endpoint db = network.attach(endpoint("db.1", 10).service("db").sockets());
            Endpoint api = network.attach(endpoint("api", 11).sockets());
            Endpoint web = network.attach(endpoint("web", 12).sockets());
            try (ServerSocket listener = db.serverSocketFactory().createServerSocket(5432)) {
                assertRefused(web, IPV4 + 10, listener);
                assertAllowed(api, IPV4 + 10, listener);
            }
        }
    }
}
