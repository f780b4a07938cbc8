package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Attaches endpoints called "db" on several nodes, and checks on every node where that name leads. */
@Tag("slow")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class NameHolderTest {
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("net").subnet("10.7.0.0/24").vni(4096);
    private static final int PORT = 80;

    private final MemoryCluster cluster = MemoryCluster.start();
    private final Map<String, Host> hosts = new TreeMap<>();

    /** Keeps the listeners reachable, because the garbage collector would close them. */
    private final List<ServerSocket> listeners = new ArrayList<>();

    /** The last byte of each host's addresses. The host's client has that plus 100. */
    private final Map<String, Integer> numbers = new HashMap<>();

    private final class Host {
        final String name;
        final OverlayNode node;
        final OverlayNetwork network;
        final Endpoint client;

        Host(String name) throws IOException {
            this.name = name;
            numbers.putIfAbsent(name, 10 + numbers.size());
            node = cluster.node(name);
            network = node.network(NETWORK);
            client = network.attach(
                    EndpointSpec.named("client-" + name).address(address(100)).sockets());
            hosts.put(name, this);
        }

        String address(int offset) {
            return "10.7.0." + (Objects.requireNonNull(numbers.get(name)) + offset);
        }

        Endpoint attach(UnaryOperator<EndpointSpec> change) throws IOException {
            Endpoint db = network.attach(
                    change.apply(EndpointSpec.named("db").address(address(0)).sockets()));
            listeners.add(db.serverSocketFactory().createServerSocket(PORT, 1000));
            return db;
        }

        Attachment attachment() {
            return Objects.requireNonNull(
                    node.parts().networks.snapshot().getFirst().state().endpoint("db"));
        }

        /** Replaces the age of this host's "db". */
        void announce(long since) {
            Attachment db = attachment();
            EndpointRecord old = db.record();
            var record = new EndpointRecord(
                    old.vni(),
                    old.mac(),
                    old.addresses(),
                    null,
                    List.of(),
                    "",
                    Map.of(),
                    true,
                    false,
                    old.rank(),
                    since,
                    old.metadata());
            synchronized (node.parts().lock) {
                try (var _ = node.parts().lock.change()) {
                    db.setRecord(record);
                    node.parts().membership.member().orElseThrow().announce("db", record);
                    node.parts().services.attached(name, "db", record);
                }
            }
        }

        /** Returns the ages of the live endpoints called "db" that this host knows. */
        Map<String, Long> ages() {
            synchronized (node.parts().lock) {
                var db = NameInNetwork.of(Objects.requireNonNull(NETWORK.vni()), "db");
                return node.parts().services.names().claimsOf(db).stream()
                        .filter(claim -> !claim.isRetained())
                        .collect(Collectors.toMap(
                                Claim::owner, each -> each.endpoint().since()));
            }
        }

        Set<String> resolve() {
            return network.services().zone().orElseThrow().addressesOf("db").orElse(List.of()).stream()
                    .map(IpAddress::toString)
                    .collect(Collectors.toSet());
        }

        List<Problem> nameProblems() {
            return node.health().problems().stream()
                    .filter(problem -> problem.subject().equals("name net/db"))
                    .toList();
        }

        boolean seesFailed(String other) {
            return network.peers().all().stream()
                    .anyMatch(peer -> peer.isHeld() && peer.node().equals(other));
        }
    }

    interface History {
        void run(NameHolderTest test) throws IOException;
    }

    /**
     * A history of the hosts a, b and c, of which c has been running for the longest time and a for the shortest.
     *
     * @param holders the hosts to which the name must lead afterwards
     * @param outranked the hosts whose "db" must be a problem
     */
    record Case(String name, String holders, String outranked, History history) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> cases() {
        return Stream.of(
                new Case("a second endpoint on an older node", "a", "c", test -> test.attach("a", "c")),
                new Case("a second endpoint on a newer node", "c", "a", test -> test.attach("c", "a")),
                new Case("the holder's clock is ahead", "b", "a", test -> {
                    test.attach("b");
                    test.host("b")
                            .announce(System.currentTimeMillis()
                                    + Duration.ofHours(1).toMillis());
                    test.attach("a");
                }),
                new Case("the holder announces no age", "b", "a", test -> {
                    test.attach("b");
                    test.host("b").announce(0);
                    test.attach("a");
                }),
                new Case("the second endpoint announces no age", "b", "a", test -> {
                    test.attach("b", "a");
                    test.host("a").announce(0);
                }),
                new Case("replicas share the name", "ab", "", test -> test.attachReplicas("a", "b")),
                new Case("a replica inherits the name from the one that it replaces", "c", "a", test -> {
                    test.attachReplicas("b");
                    test.attach("a");
                    test.attachReplicas("c");
                    test.detach("b");
                }),
                new Case("a sandbox is attached elsewhere before it is detached", "a", "", test -> {
                    test.attach("b", "a");
                    test.detach("b");
                }),
                new Case("a sandbox moves, and another takes its place", "a", "b", test -> {
                    test.attach("b", "a");
                    test.detach("b");
                    test.attach("b");
                }),
                new Case("the holder's node restarts", "b", "ac", test -> {
                    test.attach("b", "a", "c");
                    test.restart("b");
                }),
                new Case("the other node restarts", "b", "a", test -> {
                    test.attach("b", "a");
                    test.restart("a");
                }),
                new Case("both sides of a partition attach one", "b", "a", test -> {
                    test.cutOff("a");
                    test.host("b").attach(spec -> spec);
                    long first = System.currentTimeMillis();
                    await(() -> System.currentTimeMillis() > first);
                    test.host("a").attach(spec -> spec);
                    test.cluster.reconnect("a");
                }),
                new Case("the other node is cut off, and returns", "b", "a", test -> {
                    test.attach("b", "a");
                    test.cutOff("a");
                    test.cluster.reconnect("a");
                }),
                new Case("a node attaches one while it is cut off", "b", "a", test -> {
                    test.attach("b");
                    test.cutOff("a");
                    test.host("a").attach(spec -> spec);
                    test.cluster.reconnect("a");
                }),
                new Case("a failed holder returns to its replacement", "b", "a", test -> {
                    test.attach("a");
                    test.cutOff("a");
                    test.host("b").attach(spec -> spec);
                    test.cluster.reconnect("a");
                }),
                new Case("a failed holder returns to the endpoint that has waited", "b", "a", test -> {
                    test.attach("a", "b");
                    test.cutOff("a");
                    test.reconnectAfterSuccession("a", "b");
                }),
                new Case("a failed holder returns to a replacement on a new node", "d", "a", test -> {
                    test.attach("a");
                    test.cutOff("a");
                    test.new Host("d").attach(spec -> spec);
                    test.reconnectAfterSuccession("a", "d");
                }));
    }

    @AfterEach
    void stopNodes() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theNameLeadsToItsHolderOnEveryNode(Case tested) throws IOException {
        start("c", "b", "a");

        tested.history().run(this);

        awaitAgreement();
        Set<String> expected = addressesOf(tested.holders());
        for (Host host : hosts.values()) {
            await(
                    () -> host.name + " resolves " + host.resolve(),
                    () -> host.resolve().equals(expected));
            try (Socket socket = host.client.socketFactory().createSocket("db", PORT)) {
                assertThat(socket.getInetAddress().getHostAddress()).isIn(expected);
            }
            List<Problem> problems = host.nameProblems();
            assertThat(problems).hasSize(tested.outranked().isEmpty() ? 0 : 1);
            for (String address : addressesOf(tested.outranked())) {
                assertThat(problems.getFirst().detail().split("does not lead to", -1)[1])
                        .contains(address);
            }
            if (!tested.holders().contains(host.name)) {
                assertThat(host.network.peers().find("db").orElseThrow().node()).isSubstringOf(tested.holders());
            }
        }
    }

    @Test
    void aRuleThatNamesAnEndpointAdmitsOnlyItsHolder() throws IOException {
        start("c", "b", "a");
        Endpoint server = host("c")
                .network
                .attach(EndpointSpec.named("api.1")
                        .address("10.7.0.50")
                        .service("api")
                        .sockets());
        listeners.add(server.serverSocketFactory().createServerSocket(PORT));
        host("c").network.policies().set("api", AccessPolicy.allowFrom("endpoint=db"));
        Endpoint first = host("a").attach(spec -> spec);
        awaitAgreement();
        Endpoint second = host("b").attach(spec -> spec);
        awaitAgreement();
        await(() -> Stream.of("a", "b")
                .allMatch(each -> host(each).network.peers().find("api.1").isPresent()));

        connect(first, server);
        assertThatIOException().isThrownBy(() -> connect(second, server));

        first.close();
        awaitAgreement();
        connect(second, server);
    }

    private static void connect(Endpoint from, Endpoint to) throws IOException {
        try (Socket socket = from.socketFactory().createSocket()) {
            socket.connect(
                    new InetSocketAddress(to.spec().addresses().getFirst().toInetAddress(), PORT), 10_000);
        }
    }

    private Host host(String name) {
        return Objects.requireNonNull(hosts.get(name));
    }

    private void start(String... names) throws IOException {
        for (String name : names) {
            var _ = new Host(name);
        }
        awaitAgreement();
    }

    private void attach(String... names) throws IOException {
        for (String name : names) {
            awaitAgreement();
            host(name).attach(spec -> spec);
        }
        awaitAgreement();
    }

    private void attachReplicas(String... names) throws IOException {
        for (String name : names) {
            host(name).attach(spec -> spec.service("store"));
            awaitAgreement();
        }
    }

    private void detach(String name) throws IOException {
        for (Endpoint endpoint : host(name).network.endpoints()) {
            if (endpoint.spec().name().equals("db")) {
                endpoint.close();
            }
        }
        awaitAgreement();
    }

    private void restart(String name) throws IOException {
        host(name).node.close();
        start(name);
        attach(name);
    }

    /** Cuts a host off, and waits until each side has declared the other failed. */
    private void cutOff(String name) {
        cluster.cutOff(name);
        await(() -> hosts.values().stream()
                .allMatch(each -> each.name.equals(name)
                        || each.seesFailed(name) && host(name).seesFailed(each.name)));
    }

    private void reconnectAfterSuccession(String failed, String successor) {
        await(() -> host(successor).attachment().record().since()
                < host(failed).attachment().record().since());
        cluster.reconnect(failed);
    }

    /** Waits until each host knows the clients of all others, and all know the same endpoints called "db". */
    private void awaitAgreement() {
        await(
                () -> hosts.values().stream().map(Host::ages).toList().toString(),
                () -> hosts.values().stream().allMatch(this::knowsAllClients)
                        && hosts.values().stream().map(Host::ages).distinct().count() == 1);
    }

    private boolean knowsAllClients(Host host) {
        return host.network.peers().all().stream()
                        .filter(peer -> !peer.isHeld() && peer.name().startsWith("client-"))
                        .count()
                == hosts.size() - 1;
    }

    private Set<String> addressesOf(String names) {
        return names.chars()
                .mapToObj(name -> host(Character.toString(name)).address(0))
                .collect(Collectors.toSet());
    }
}
