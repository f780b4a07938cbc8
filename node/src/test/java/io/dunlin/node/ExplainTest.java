package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.Explanation.Step;
import io.dunlin.node.Explanation.Verdict;
import io.dunlin.node.packet.path.Associations;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Breaks a connection in one way per test, and checks that the explanation names the cause in time. The faults that need
 * a kernel are in {@code ExplainNamespaceTest}.
 */
@Timeout(120)
@Tag("slow")
class ExplainTest {
    private static final ServiceSpec DB = ServiceSpec.named("db").vip("10.0.0.80");

    private ExplainNodes nodes;
    private Endpoint client;

    @BeforeEach
    void start() throws IOException {
        nodes = new ExplainNodes(194);
        client = nodes.client;
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private static Explanation timed(Callable<Explanation> explain) throws Exception {
        long start = System.nanoTime();
        Explanation explanation = explain.call();
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .as("%s", explanation)
                .isLessThan(Duration.ofSeconds(5));
        return explanation;
    }

    private Explanation explain(String target) throws Exception {
        return timed(() -> client.explain(target));
    }

    private static List<Stage> stages(Explanation explanation, Status status) {
        return explanation.steps().stream()
                .filter(step -> step.status() == status)
                .map(Step::stage)
                .toList();
    }

    private static void assertFails(Explanation explanation, Stage first, String cause, String remedy) {
        assertThat(explanation.verdict()).as("%s", explanation).isEqualTo(Verdict.UNREACHABLE);
        assertThat(stages(explanation, Status.FAILED)).as("%s", explanation).startsWith(first);
        assertThat(explanation.cause().orElseThrow()).as("%s", explanation).contains(cause);
        assertThat(explanation.remedy().orElseThrow()).contains(remedy);
    }

    private static void assertReachable(Explanation explanation) {
        assertThat(explanation.isReachable()).as("%s", explanation).isTrue();
        assertThat(stages(explanation, Status.FAILED)).as("%s", explanation).isEmpty();
        assertThat(explanation.cause()).isEmpty();
    }

    @Test
    void aWorkingConnectionPassesEveryStageAndReallyArrives() throws Exception {
        nodes.service(DB.port(ServicePort.parse("5432:5433")));
        nodes.allow(AccessPolicy.allowFrom("endpoint=client:5433"));
        ServerSocket listener = nodes.listen(nodes.db, 5433);

        Explanation explanation = explain("db:5432");

        assertReachable(explanation);
        assertThat(stages(explanation, Status.OK))
                .as("%s", explanation)
                .containsExactly(
                        Stage.NAME,
                        Stage.NETWORK,
                        Stage.VIRTUAL_IP,
                        Stage.BACKENDS,
                        Stage.PATH,
                        Stage.KEYS,
                        Stage.RULE,
                        Stage.LISTENER,
                        Stage.CONNECTION);
        assertThat(explanation.toString())
                .contains("packets of 1500 bytes arrive", "allowed by the rule endpoint=client:5433")
                .endsWith("\nreachable");
        try (Socket accepted = listener.accept()) {
            assertThat(accepted.getInetAddress().getHostAddress()).isEqualTo("10.0.0.2");
        }
        for (String target : List.of("DB.backend.:5432/TCP", "10.0.0.80:5432", "tasks.db:5433", "db.1:5433")) {
            assertReachable(explain(target));
        }
        assertReachable(timed(() -> nodes.db.explain("db:5432")));
    }

    @Test
    void theFarNodeWaitsForTheAnnouncementOfANewClient() throws Exception {
        nodes.listen(nodes.db, 80);

        for (int i = 0; i < 10; i++) {
            Explanation explanation =
                    nodes.onA.attach(EndpointSpec.named("new" + i).sockets()).explain("db.1:80");
            assertThat(stages(explanation, Status.OK)).as("%s", explanation).contains(Stage.LISTENER, Stage.CONNECTION);
        }
    }

    @Test
    void anUnknownName() throws Exception {
        assertFails(explain("bd:80"), Stage.NAME, "knows no service, endpoint or node called bd", "service ls");
        assertThat(explain("www.example.com:443").verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(explain("10.0.0.1:53/udp").verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void anAddressThatNobodyHas() throws Exception {
        assertFails(explain("10.0.0.99:80"), Stage.BACKENDS, "has the address 10.0.0.99", "use a name");
    }

    @Test
    void anotherNetwork() throws Exception {
        NetworkSpec other = NetworkSpec.named("other").vni(7).subnet("10.7.0.0/24");
        nodes.b.network(other).attach(EndpointSpec.named("cache").sockets());
        await(() -> ExplainNodes.view(nodes.a).networkWith("cache").isPresent());

        assertFails(explain("cache:80"), Stage.NETWORK, "cache is in another network, other", "--network other");

        nodes.a.network(other);
        assertFails(explain("cache.other:80"), Stage.NETWORK, "in another network, other", "--network other");
    }

    @Test
    void anEndpointWithTheNameOfItsNode() throws Exception {
        NetworkSpec other = NetworkSpec.named("other").vni(7).subnet("10.7.0.0/24");
        nodes.b.network(other).attach(EndpointSpec.named("b").sockets());
        await(() -> ExplainNodes.view(nodes.a).networkWith("b").isPresent());

        assertFails(explain("b:80"), Stage.NETWORK, "b is in another network, other", "--network other");

        Explanation withoutClient = nodes.a.explain("b:80");
        assertThat(withoutClient.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(withoutClient.remedy()).contains("overlay-node explain --network other b:80");
    }

    @Test
    void backendsWithOnlyTheClientsSecondIpVersion() throws Exception {
        Endpoint both = nodes.onA.attach(EndpointSpec.named("both").sockets());
        assertThat(both.spec().addresses()).hasSize(2);
        nodes.listen(
                nodes.onB.attach(EndpointSpec.named("six.1")
                        .address("fd00::66")
                        .service("six")
                        .sockets()),
                80);
        nodes.service(ServiceSpec.named("six").dnsRoundRobin());

        assertReachable(both.explain("six:80"));
    }

    @Test
    void anotherIpVersion() throws Exception {
        nodes.onB.attach(EndpointSpec.named("six").address("fd00::6").sockets());
        nodes.settle();

        assertFails(explain("six:80"), Stage.NETWORK, "IP version", "same subnet");
    }

    @Test
    void aWrongGossipKey() throws Exception {
        OverlayNode stranger = nodes.start("c", 3, 1);
        await(() -> ExplainNodes.view(stranger).clusterProblem().isPresent());

        assertFails(timed(() -> stranger.explain("db.1:80")), Stage.NAME, "joined none of its seeds", "gossip key");
    }

    @Test
    void aPortThatTheServiceDoesNotOffer() throws Exception {
        nodes.service(DB.port(ServicePort.parse("8080:80")));

        assertFails(explain("db:80"), Stage.VIRTUAL_IP, "does not offer port 80/tcp, only 8080/tcp", "--port 80/tcp");
        assertFails(explain("db:8080/udp"), Stage.VIRTUAL_IP, "does not offer port 8080/udp", "--port 8080/udp");
    }

    @Test
    void noBackends() throws Exception {
        nodes.service(ServiceSpec.named("idle"));
        nodes.service(ServiceSpec.named("ring").dnsRoundRobin());

        assertFails(
                explain("idle:80"), Stage.BACKENDS, "service idle has no backends", "service scale idle=1 --network ");
        assertFails(explain("ring:80"), Stage.BACKENDS, "service ring has no backends", "service scale ring=1");
    }

    @Test
    void anUnhealthyBackend() throws Exception {
        nodes.service(DB);
        nodes.onB.services().setReadiness("db.1", Readiness.UNHEALTHY);
        nodes.settle();

        assertFails(explain("db:80"), Stage.BACKENDS, "no healthy backend (1 unhealthy)", "service logs db");
    }

    @Test
    void aDrainedBackend() throws Exception {
        nodes.service(DB);
        nodes.onB.services().drain("db.1", Duration.ofHours(1));
        nodes.settle();

        assertFails(explain("db:80"), Stage.BACKENDS, "1 draining", "service drain db db.1 --resume");
    }

    @Test
    void aWrongTargetPort() throws Exception {
        nodes.service(DB.port(ServicePort.parse("80:81")));
        nodes.listen(nodes.db, 8080);
        nodes.onB.services().setReadiness("db.1", Readiness.except(List.of(81)));
        nodes.settle();

        assertFails(explain("db:80"), Stage.BACKENDS, "port 81/tcp of db.1, which listens on 8080", "those ports");
    }

    @Test
    void nothingListens() throws Exception {
        assertFails(explain("db.1:80"), Stage.LISTENER, "nothing listens on port 80/tcp of db.1", "0.0.0.0");
        assertFails(explain("db.1:53/udp"), Stage.LISTENER, "nothing listens on port 53/udp of db.1", "0.0.0.0");
    }

    @Test
    void aListenerOnLoopback() throws Exception {
        nodes.own(nodes.db.serverSocketFactory().createServerSocket(80, 1, InetAddress.getLoopbackAddress()));

        assertFails(explain("db.1:80"), Stage.LISTENER, "only on loopback", "0.0.0.0");
    }

    @Test
    void aFullBacklog() throws Exception {
        nodes.own(nodes.db.serverSocketFactory().createServerSocket(80, 1));
        assertReachable(explain("db.1:80"));
        assertReachable(explain("db.1:80"));

        assertFails(explain("db.1:80"), Stage.CONNECTION, "timed out, although db.1 listens", "backlog");
    }

    @Test
    void anotherPeersWrongKeyIsNotBlamed() throws Exception {
        OverlayNode c = nodes.start("c", 3, 0);
        await(() -> c.pools().networks().size() == 1);
        OverlayNetwork onC = c.network(nodes.onA.spec());
        Endpoint noisy = onC.attach(EndpointSpec.named("noisy").sockets());
        await(() -> onC.peers().count() == 2
                && nodes.onB.peers().count() == 2
                && c.keyProtection().size() == 2);
        c.associate(Associations.with(nodes.address(2), 0x8000_0011, 0x8000_0022));
        nodes.own(nodes.db.serverSocketFactory().createServerSocket(80, 1));
        assertReachable(explain("db.1:80"));
        assertReachable(explain("db.1:80"));
        var noise = new FutureTask<>(() -> noisy.explain("db.1:80"));
        Thread.ofPlatform().daemon().start(noise);

        assertFails(explain("db.1:80"), Stage.CONNECTION, "timed out, although db.1 listens", "backlog");
        assertFails(noise.get(), Stage.KEYS, "node b drops the packets", "stats");
    }

    @Test
    void anAccessRule() throws Exception {
        nodes.service(DB);
        nodes.listen(nodes.db, 80);
        nodes.allow(AccessPolicy.allowFrom("api:80"));

        String cause = "no access rule of service db allows endpoint client to use port ";
        assertFails(explain("db:80"), Stage.RULE, cause + "80/tcp", "db --allow-from-add endpoint=client:80/tcp");
        assertFails(explain("db:53/udp"), Stage.RULE, cause + "53/udp", "endpoint=client:53/udp");

        nodes.allow(AccessPolicy.allowFrom("api:80").audit());
        Explanation audited = explain("db:80");
        assertReachable(audited);
        assertThat(stages(audited, Status.WARNING)).containsExactly(Stage.RULE);
    }

    @Test
    void anIsolatedEndpoint() throws Exception {
        nodes.listen(nodes.db, 80);
        nodes.onB.isolate("db.1", true);
        assertFails(explain("db.1:80"), Stage.RULE, "endpoint db.1 is isolated", "common network");

        nodes.onA.isolate("client", true);
        assertFails(explain("db.1:80"), Stage.NETWORK, "endpoint client is isolated", "common network");
    }

    @Test
    void oneBrokenBackendOfTwo() throws Exception {
        Endpoint second =
                nodes.onA.attach(EndpointSpec.named("db.2").service("db").sockets());
        nodes.service(DB);
        nodes.listen(second, 80);
        assertFails(explain("db:80"), Stage.LISTENER, "of db.1 (1 of 2 checked backends)", "0.0.0.0");

        nodes.listen(nodes.db, 80);
        assertReachable(explain("db:80"));
    }

    @Test
    void blockedUdp() throws Exception {
        nodes.listen(nodes.db, 80);
        nodes.own(nodes.db.datagramSocket(53));
        nodes.blockData();

        String cause = "node b is up, but UDP to or from " + nodes.address(2) + ":4789 is blocked";
        assertFails(explain("db.1:80"), Stage.PATH, cause, "allow inbound UDP to port 4789");
        assertFails(explain("db.1:53/udp"), Stage.PATH, cause, "allow inbound UDP to port 4789");
    }

    @Test
    void aWrongKey() throws Exception {
        nodes.listen(nodes.db, 80);
        nodes.own(nodes.db.datagramSocket(53));
        nodes.a.associate(Associations.with(nodes.address(2), 0x8000_0011, 0x8000_0022));

        assertFails(explain("db.1:80"), Stage.KEYS, "node b drops the packets, because a key is wrong", "stats");
        assertFails(explain("db.1:53/udp"), Stage.KEYS, "node b drops the packets", "stats");

        nodes.b.associate(Associations.with(nodes.address(1), 0x8000_0033, 0x8000_0011));
        assertFails(explain("db.1:80"), Stage.KEYS, "node a drops the packets", "stats");
    }

    @Test
    void aDeadNodeBeforeAndAfterGossipNotices() throws Exception {
        nodes.service(DB);
        nodes.listen(nodes.db, 80);
        nodes.blockEverything();
        assertFails(explain("db:80"), Stage.PATH, "node b is down", "start node b");

        await(() -> nodes.onA.peers().find("db.1").orElseThrow().isHeld());
        assertFails(explain("db:80"), Stage.BACKENDS, "because node b is down", "start node b");
        assertFails(explain("db.1:80"), Stage.PATH, "node b is down", "start node b");
    }

    @Test
    void aNodeThatFallsSilentDuringTheQuery() throws Exception {
        nodes.listen(nodes.db, 80);
        ExplainNodes.answerWith(nodes.b, (_, _) -> {
            nodes.blockEverything();
            return Bytes.EMPTY;
        });

        assertThat(explain("db.1:80").verdict()).isEqualTo(Verdict.UNREACHABLE);
    }

    @Test
    void aSilentUdpPortIsReachableOnlyIfItsListenerIsSeen() throws Exception {
        OverlayDatagramSocket listener = nodes.own(nodes.db.datagramSocket(53));
        nodes.onB.attach(EndpointSpec.named("raw").inMemory());
        nodes.settle();

        assertReachable(explain("db.1:53/udp"));
        assertThat(listener.receive(Duration.ofSeconds(30)).toBytes()).hasSize(1);

        Explanation unseen = explain("raw:53/udp");
        assertThat(unseen.verdict()).as("%s", unseen).isEqualTo(Verdict.UNKNOWN);
        assertThat(stages(unseen, Status.UNCHECKED)).contains(Stage.LISTENER);
    }

    @Test
    void aClientWithoutSocketsProvesNothing() throws Exception {
        Endpoint raw = nodes.onA.attach(EndpointSpec.named("raw").inMemory());
        nodes.listen(nodes.db, 80);

        assertThat(raw.explain("db.1:80").verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aNodeThatIgnoresQueriesLeavesItsStagesUnchecked() throws Exception {
        var never = new CompletableFuture<Bytes>();
        nodes.own(() -> never.complete(Bytes.EMPTY));
        ExplainNodes.answerWith(nodes.b, (_, _) -> never.join());
        nodes.listen(nodes.db, 80);
        nodes.own(nodes.db.datagramSocket(53));

        Explanation works = explain("db.1:80");
        assertReachable(works);
        assertThat(stages(works, Status.UNCHECKED)).containsExactly(Stage.RULE, Stage.LISTENER);
        assertThat(explain("db.1:53/udp").verdict()).isEqualTo(Verdict.UNKNOWN);
        assertFails(explain("db.1:81"), Stage.CONNECTION, "the listener could not be checked", "listens on port 81");

        nodes.allow(AccessPolicy.allowFrom("api"));
        assertFails(explain("db.1:80"), Stage.CONNECTION, "this node's copy of the rules", "--allow-from-add");
    }

    @Test
    void aHostileNodeCannotFloodOrControlTheTerminal() throws Exception {
        ExplainNodes.answerWith(nodes.b, (_, _) -> {
            throw new IOException("\033[2J\nreachable".repeat(1000));
        });
        Explanation refused = explain("db.1:80");
        assertThat(refused.isReachable()).isFalse();
        assertThat(refused.toString()).doesNotContain("\033", "\nreachable").hasSizeLessThan(2000);

        ExplainNodes.answerWith(nodes.b, (_, _) -> Bytes.utf8("nonsense"));
        assertThat(explain("db.1:80").toString()).contains("node b sent an invalid answer");
    }

    @Test
    void aPublishedPortOfThisNodeAndOfAnother() throws Exception {
        int port = FreePort.find();
        String own = "a:" + port;
        String far = nodes.address(2) + ":" + port;
        nodes.service(DB);
        assertFails(timed(() -> nodes.a.explain(own)), Stage.PUBLISHED_PORT, "does not publish", "--publish-add");

        nodes.own(nodes.onB.ports().open("db", PublishedPort.parse(far + ":80").getFirst()));
        assertFails(timed(() -> nodes.a.explain(far)), Stage.CONNECTION, "b cannot reach service db", "explain b:");

        nodes.own(nodes.onA
                .ports()
                .open(
                        "db",
                        PublishedPort.parse(nodes.address(1) + ":" + port + ":80")
                                .getFirst()));
        nodes.settle();
        for (String target : List.of(own, far)) {
            assertFails(timed(() -> nodes.a.explain(target)), Stage.LISTENER, "nothing listens", "0.0.0.0");
        }

        nodes.listen(nodes.db, 80);
        for (String target : List.of(own, far)) {
            assertReachable(timed(() -> nodes.a.explain(target)));
            assertThat(explain(target).verdict()).isEqualTo(Verdict.UNKNOWN);
        }

        nodes.allow(AccessPolicy.allowFrom("api"));
        assertFails(timed(() -> nodes.a.explain(far)), Stage.RULE, "outside clients", "outside:80/tcp");

        nodes.allow(AccessPolicy.allowFrom("203.0.113.0/24"));
        assertThat(nodes.a.explain(far).verdict()).isEqualTo(Verdict.UNKNOWN);

        nodes.onB.services().setReadiness("db.1", Readiness.UNHEALTHY);
        nodes.settle();
        for (String target : List.of(own, far)) {
            assertThat(nodes.a.explain(target).cause().orElseThrow()).contains("no healthy backend");
        }
    }

    @Test
    void aPublishedPortIsDialedAtTheAddressThatWasAskedFor() throws Exception {
        nodes.service(DB);
        nodes.listen(nodes.db, 80);
        int hidden = publish(nodes.onA, "127.0.0.1", FreePort.find(), 80);
        int shown = publish(nodes.onA, nodes.address(1), FreePort.find(), 80);

        assertReachable(nodes.a.explain("localhost:" + hidden));
        assertReachable(nodes.a.explain("a:" + shown));
        for (String target : List.of("a:" + hidden, "localhost:" + shown)) {
            assertFails(nodes.a.explain(target), Stage.PUBLISHED_PORT, "refused", "to which the port is bound");
        }
    }

    @Test
    void anotherNodeCannotChooseTheSuggestedRule() throws Exception {
        nodes.service(DB);
        nodes.allow(AccessPolicy.allowFrom("api"));
        int port = publish(nodes.onA, nodes.address(1), FreePort.find(), 80);
        publish(nodes.onB, nodes.address(2), port, 22);

        assertThat(nodes.a.explain("b:" + port).remedy()).contains("on node b, run: overlay-node explain b:" + port);
    }

    private int publish(OverlayNetwork network, String address, int port, int target) throws IOException {
        nodes.own(network.ports()
                .open(
                        "db",
                        PublishedPort.parse(address + ":" + port + ":" + target).getFirst()));
        nodes.settle();
        return port;
    }

    @Test
    void aNodeBehindNatAsksAndAnswers() throws Exception {
        var loopback = new LoopbackNodes();
        NodeOptions options = NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy());
        var endpoints = new ArrayList<Endpoint>();
        var started = new ArrayList<OverlayNode>();
        for (String name : List.of("public", "hidden")) {
            NodeConfig config = loopback.config(name, nodes.address(10 + started.size()))
                    .gossip(loopback.gossip(name)
                            .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8))));
            // Nothing listens at the advertised address, so the second node cannot be dialed.
            OverlayNode node = nodes.own(
                    loopback.start(config, started.isEmpty() ? options : options.advertise(nodes.address(19))));
            started.add(node);
            endpoints.add(node.network(NetworkSpec.named("plain")
                            .vni(46)
                            .subnet("10.46.0.0/24")
                            .plaintext())
                    .attach(EndpointSpec.named(name).sockets()));
            nodes.listen(endpoints.getLast(), 80);
        }
        await(() -> started.getFirst().peers().isOutboundOnly("hidden")
                && started.stream()
                        .allMatch(node -> node.keyProtection().size() == 1
                                && node.networks().getFirst().peers().count() == 1));
        endpoints.getFirst().socketFactory().createSocket("hidden", 80).close();

        assertReachable(timed(() -> endpoints.getFirst().explain("hidden:80")));
        assertReachable(timed(() -> endpoints.getLast().explain("public:80")));
        assertFails(timed(() -> endpoints.getFirst().explain("hidden:81")), Stage.LISTENER, "listens on 80", "81");
        assertFails(timed(() -> endpoints.getLast().explain("public:81")), Stage.LISTENER, "listens on 80", "81");
    }
}
