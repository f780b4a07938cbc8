package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.assertAllowed;
import static io.dunlin.node.PolicyNodes.assertRefused;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
                assertThat(network.policies().isLost("db")).isFalse();
            }
        }
    }

    /** How a node gets rules again after a restart has lost them. */
    enum Remedy {
        ANOTHER_NODE_RETURNS,
        THE_SERVICE_IS_OPENED
    }

    @ParameterizedTest
    @CsvSource({
        "ANOTHER_NODE_RETURNS, false",
        "ANOTHER_NODE_RETURNS, true",
        "THE_SERVICE_IS_OPENED, false",
        "THE_SERVICE_IS_OPENED, true"
    })
    void aServiceWhoseRulesCouldNotBeStoredStaysClosed(Remedy remedy, boolean hasOlderRules, @TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("1.policies");
        NodeOptions full = NodeOptions.DEFAULT.policyFile(file);
        NodeOptions other = NodeOptions.DEFAULT.policyFile(directory.resolve("2.policies"));
        AccessPolicy latest = AccessPolicy.allowFrom("endpoint=api:5432");
        Path obstacle = directory.resolve("1.policies.new/obstacle");
        try (var nodes = new PolicyNodes(230)) {
            OverlayNetwork network = nodes.start(1, full).network(NETWORK);
            if (hasOlderRules) {
                network.policies().set("db", AccessPolicy.allowFrom("endpoint=web"));
            }
            Files.createDirectories(obstacle);
            nodes.start(2, other).network(NETWORK).policies().set("db", latest);
            await(() -> network.policies().get("db").equals(latest));
        }
        Files.delete(obstacle);

        try (var nodes = new PolicyNodes(230)) {
            OverlayNode node = nodes.start(1, full);
            OverlayNetwork network = node.network(NETWORK);
            Endpoint db = network.attach(endpoint("db.1", 10).service("db").sockets());
            Endpoint api = network.attach(endpoint("api", 11).service("api").sockets());
            Endpoint web = network.attach(endpoint("web", 12).sockets());
            try (ServerSocket listener = db.serverSocketFactory().createServerSocket(5432);
                    ServerSocket unaffected = api.serverSocketFactory().createServerSocket(80);
                    Socket client = web.socketFactory().createSocket()) {
                assertAllowed(web, IPV4 + 11, unaffected);
                assertThatThrownBy(() -> client.connect(new InetSocketAddress(IPV4 + 10, 5432), 200))
                        .isInstanceOf(SocketTimeoutException.class);
                assertThat(node.health().problems())
                        .anyMatch(problem -> problem.detail().contains("backends of db accept no"));
                assertThat(network.policies().isLost("db")).isTrue();

                if (remedy == Remedy.ANOTHER_NODE_RETURNS) {
                    nodes.start(2, other).network(NETWORK);
                    await(() -> network.policies().get("db").equals(latest));
                    assertRefused(web, IPV4 + 10, listener);
                } else {
                    network.policies().set("db", AccessPolicy.OPEN);
                }
                assertAllowed(api, IPV4 + 10, listener);
                assertThat(node.health().problems())
                        .noneMatch(problem -> problem.detail().contains("accept no"));
            }
        }
        assertThat(directory).isDirectoryNotContaining("glob:**.lost-*");
    }
}
