package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Breaks the connections of real programs in one swarm, and checks what {@code explain} says. The client is a namespace
 * on h1, and the tasks run on h2. The faults that need no kernel are in {@code ExplainTest}.
 */
@Tag("slow")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExplainNamespaceTest {
    private static final String HTTPD = "-- busybox httpd -f -p ";
    /** Each poll costs both nodes some work, so faster polling would delay the tasks that it waits for. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    @TempDir
    static Path directory;

    private static @Nullable SwarmLab lab;

    @BeforeAll
    static void start() throws IOException {
        lab = SwarmLab.start(directory, "busybox", "nft", "socat");
        lab().createNetwork("--opt", "encrypted");
        manage("network create other");
        manage("endpoint attach --network backend --name client --netns "
                + lab().namespaces().path(lab().host(1).workload()));
        serve("web --network backend --publish 8080:80 " + HTTPD + "80");
        awaitOutput("--from client web:80", 0, "reachable");
        serve("shy --network backend --port 80 " + HTTPD + "127.0.0.1:80");
        serve("typo --network backend --port 80:81 " + HTTPD + "80");
        serve("sick --network backend --health-cmd false --health-interval 1s --health-retries 1"
                + " --restart-condition none " + HTTPD + "80");
        serve("vault --network backend --allow-from api:80 " + HTTPD + "80");
        serve("far --network other " + HTTPD + "80");
        serve("logs --network backend -- socat -u UDP-RECV:514 /dev/null");
    }

    @AfterAll
    static void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    @AfterEach
    void removeFirewalls() {
        List.of(lab().host(1).workload(), "h2", "h3").forEach(namespace -> filter(namespace, "accept"));
    }

    private static SwarmLab lab() {
        return Objects.requireNonNull(lab);
    }

    private static void manage(String line) {
        lab().host(1).command(line.split(" ", -1));
    }

    private static void serve(String options) {
        manage("service create -d --constraint node.hostname==h2 --name " + options);
    }

    /** Replaces the firewall of a namespace with one rule for incoming packets. */
    private static void filter(String namespace, String rule) {
        String rules = "flush ruleset; table inet f { chain in { type filter hook input priority 0; " + rule + "; }; }";
        lab().namespaces().run(namespace, "nft", rules).orFail();
    }

    private static MemoryCommands.Result explain(String line) {
        return ExplainCommandTest.explain(lab().host(1).socket(), line);
    }

    /** Checks one explanation, which must take less than five seconds, and returns it. */
    private static String assertOutput(String line, int code, String... parts) {
        long start = System.nanoTime();
        MemoryCommands.Result result = explain(line);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).as("%s", result).isLessThan(Duration.ofSeconds(5));
        assertThat(result.out() + result.err()).contains(parts);
        assertThat(result.code()).as("%s", result).isEqualTo(code);
        return result.out();
    }

    /** Waits until the swarm has reached the state that the test has asked for, and then checks the explanation. */
    private static String awaitOutput(String line, int code, String part) {
        await(() -> explain(line) + lab().logTails(), () -> {
            MemoryCommands.Result result = explain(line);
            boolean isReached = result.code() == code && result.out().contains(part);
            if (!isReached) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
            return isReached;
        });
        return assertOutput(line, code, part);
    }

    @Test
    @Order(1)
    void workingConnectionsHaveNoFault() {
        assertThat(assertOutput("--from client web:80", 0, "direct", "encrypted packets pass", "listens on port 80"))
                .doesNotContain("failed", "warning", "unchecked");
        assertOutput("web:80", 0, "endpoint explain-");
        assertThat(lab().host(1).command("endpoint", "ls")).doesNotContain("explain-");
        awaitOutput("--from client logs:514/udp", 0, "listens on port 514/udp");
        assertThat(lab().host(2).command("explain", "--from", "logs", "web:80")).contains("endpoint logs.1.");
        awaitOutput("h1:8080", 0, "accepted a connection");
        awaitOutput(Machine.address(3) + ":8080", 0, "node h3 has reached a backend of service web");
    }

    @Test
    @Order(2)
    void faultsOfTasks() {
        awaitOutput("--from client shy:80", 1, "listens on port 80/tcp, but only on loopback");
        assertThat(awaitOutput("--from client typo:80", 1, ", which listens on 80"))
                .contains("unreachable: nothing listens on port 81/tcp of typo.1");
        assertThat(awaitOutput("--from client sick:80", 1, "unreachable: service sick has no "))
                .contains("overlay-node service ps sick");
        awaitOutput("--from client far:80", 1, "unreachable: far is in another network, other");
        assertOutput("--network other far:80", 2, "name a client with --from", "not attachable");
        assertOutput("--from client logs:515/udp", 1, "nothing listens on port 515/udp", "which listens on 514");
    }

    @Test
    @Order(3)
    void thePrintedCommandFixesARule() {
        String denied = awaitOutput("--from client vault:80", 1, "unreachable: no access rule of service vault allows");
        assertOutput("vault:80", 1, "test a real client with: overlay-node explain --from ENDPOINT vault:80");

        manage(denied.lines().toList().getLast().replace("fix: overlay-node ", "") + " -d");

        awaitOutput("--from client vault:80", 0, "allowed by the rule endpoint=client:80/tcp");
    }

    @Test
    @Order(4)
    void firewallsOfAWorkloadAndOfAPublishedPort() {
        filter(lab().host(1).workload(), "tcp sport 80 drop");
        assertOutput("--from client web:80", 1, "timed out, although web.1", "firewalls");

        filter("h3", "tcp dport 8080 drop");
        assertOutput("h3:8080", 1, "timed out, although node h3 publishes the port");
    }

    @Test
    @Order(5)
    void aSmallMtu() {
        filter("h2", "udp dport 4789 udp length > 1280 drop");
        assertOutput("--from client web:80", 1, "unreachable: the path MTU to node h2 is too small", "those of 1300");
    }

    @Test
    @Order(6)
    void blockedUdpIsAFaultUntilAnotherPathCarriesTheTraffic() {
        filter("h2", "udp dport 4789 drop");
        assertThat(explain("--from client web:80").out())
                .containsPattern("node h2 is up, but UDP to or from 192.168.39.2:4789 is blocked|TCP link|relayed by");

        assertThat(awaitOutput("--from client web:80", 0, "encrypted packets pass"))
                .containsPattern("TCP link|relayed by h3")
                .doesNotContain("failed");
    }

    @Test
    @Order(7)
    void aDeadNode() {
        lab().host(2).kill();

        assertOutput("--from client web:80", 1, "node h2 is down", "fix: start node h2");
    }
}
