package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.accept;
import static io.dunlin.node.PolicyNodes.assertAllowed;
import static io.dunlin.node.PolicyNodes.assertRefused;
import static io.dunlin.node.PolicyNodes.dial;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.TableLimits;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that an endpoint accepts nothing until its rules are known, and that its callers only have to wait. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class UnknownRulesTest {
    private static final AccessPolicy API = AccessPolicy.allowFrom("endpoint=api");
    private static final String DB = IPV4 + 10;
    private static final int PORT = 5432;

    private final PolicyNodes nodes = new PolicyNodes(220);

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private static ServerSocket listen(Endpoint endpoint) throws IOException {
        return endpoint.serverSocketFactory().createServerSocket(PORT);
    }

    /** Starts to connect to the database, and returns once the node has dropped the SYN. */
    private static Future<Socket> dialInVain(OverlayNode node, Endpoint from) {
        long before = denied(node);
        var attempt = new FutureTask<>(() -> dial(from, DB, PORT));
        Thread.ofPlatform().daemon().start(attempt);
        await(() -> attempt.isDone() || denied(node) > before);
        assertThat(attempt).isNotDone();
        return attempt;
    }

    private static long denied(OverlayNode node) {
        return node.stats().drops().getOrDefault(DropReason.DENIED, 0L);
    }

    private static void assertServed(Future<Socket> attempt, ServerSocket listener) throws Exception {
        try (var connection = accept(attempt.get(), listener)) {
            connection.assertCarriesData();
        }
    }

    @Test
    void anEndpointThatAwaitsItsServicesMakesCallsButAcceptsNone() throws Exception {
        OverlayNode node = nodes.start(1);
        OverlayNetwork network = node.network(NETWORK);
        network.policies().set("db", API);
        Endpoint api = network.attach(endpoint("api", 11).sockets());
        Endpoint web = network.attach(endpoint("web", 12).sockets());
        Endpoint db = network.attach(endpoint("db.1", 10).sockets(), EndpointOptions.DEFAULT.awaitingServices());
        try (ServerSocket listener = listen(db);
                ServerSocket other = listen(web)) {
            assertAllowed(db, IPV4 + 12, other);
            Future<Socket> allowed = dialInVain(node, api);
            network.services().assign("db.1", List.of("db"));
            Future<Socket> denied = dialInVain(node, web);

            network.services().confirm("db.1");

            assertServed(allowed, listener);
            assertThatThrownBy(denied::get).hasCauseInstanceOf(ConnectException.class);
        }
    }

    @Test
    void anEndpointWithoutServicesIsOpenOnceThatIsConfirmed() throws Exception {
        OverlayNode node = nodes.start(1);
        OverlayNetwork network = node.network(NETWORK);
        Endpoint web = network.attach(endpoint("web", 12).sockets());
        Endpoint db = network.attach(endpoint("db.1", 10).sockets(), EndpointOptions.DEFAULT.awaitingServices());
        try (ServerSocket listener = listen(db)) {
            Future<Socket> attempt = dialInVain(node, web);
            network.services().confirm("db.1");
            assertServed(attempt, listener);
        }
    }

    @Test
    void aBackendWaitsForRulesThatAnotherNodeKnowsButDoesNotAnnounceYet() throws Exception {
        OverlayNode writer = nodes.start(1);
        writer.network(NETWORK).policies().set("db", API);
        try (Gossip heir = Gossip.start(nodes.gossip("heir").tables(TableLimits.DEFAULT))) {
            Table policies = heir.tables().table(PolicyRecord.TABLE);
            await(() -> policies.rows().size() == 2);
            Row digest = policies.rows().first();
            Row policy = policies.rows().last();
            assertThat(digest.key()).endsWith("/digest");
            var record =
                    new NodeRecord(writer.dataPathPort(), List.of(IpAddress.parse(nodes.address(9))), 1, null, null);
            heir.tables().table(NodeRecord.TABLE).put("heir", record.encode()).join();
            policies.put(digest.key(), digest.value()).join();
            writer.close();
            await(() -> policies.rows().size() == 1);

            nodes.joinAt(heir);
            OverlayNode node = nodes.start(2);
            await(() -> node.peers().find("heir").isPresent()
                    && node.parts().membership.addresses().knowsCluster());
            OverlayNetwork network = node.network(NETWORK);
            Endpoint api = network.attach(endpoint("api", 11).sockets());
            Endpoint web = network.attach(endpoint("web", 12).sockets());
            Endpoint db = network.attach(endpoint("db.1", 10).service("db").sockets());
            try (ServerSocket listener = listen(db)) {
                Future<Socket> allowed = dialInVain(node, api);

                policies.put(policy.key(), policy.value()).join();

                assertServed(allowed, listener);
                assertRefused(web, DB, listener);
            }
        }
    }

    @Test
    @Tag("slow")
    void atItsFirstStartANodeWaitsForSilentSeedsUntilItRunsOutOfPatience() throws Exception {
        nodes.joinAt(nodes.address(9) + ":" + FreePort.find());
        OverlayNode node = nodes.start(1);
        OverlayNetwork network = node.network(NETWORK);
        Endpoint web = network.attach(endpoint("web", 12).sockets());
        Endpoint db = network.attach(endpoint("db.1", 10).service("db").sockets());
        try (ServerSocket listener = listen(db)) {
            await(() -> !node.parts().membership.member().orElseThrow().isJoining());
            assertServed(dialInVain(node, web), listener);
        }
    }
}
