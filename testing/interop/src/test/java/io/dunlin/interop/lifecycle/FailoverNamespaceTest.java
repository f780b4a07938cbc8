package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three clients keep calling three backends: through the agent's sockets, a TUN device, and a published port. */
@Tag("slow")
class FailoverNamespaceTest {
    private static final String VIP = "10.0.9.200";

    @RegisterExtension
    final Lab lab = new Lab();

    private final Map<String, Child> clients = new LinkedHashMap<>();
    private final Deque<Backend> backends = new ArrayDeque<>();
    private Host edge;
    private int started;
    private int tallies;

    private record Backend(String name, Host host, Child process) {}

    @BeforeEach
    void startService() throws Exception {
        Lab.assumeNamespaces("nft", "curl");
        edge = lab.namespaceHost("edge");
        Host workload = lab.workloadHost("tun");
        Path file = edge.write("node.yaml", """
                node: edge
                control: %s
                metrics: 9323
                dataPath: {address: %s}
                gossip: {keyFile: %s}
                networks:
                  - name: overlay
                    subnets: [10.0.9.0/24]
                    encrypted: true
                    services: [{name: web, vips: [%s], publish: ["8080:7000"]}]
                    endpoints: [{name: tun, namespace: %s}]
                """.formatted(
                control(), edge.address(), key(edge), VIP, lab.namespaces().path(workload.name())));
        edge.overlayNode("run", "--config", file.toString()).asRoot().start().awaitLine("node edge is ready");
        for (int i = 0; i < 3; i++) {
            listen(start(i == 1));
        }
        Host client = lab.namespaceHost("client");
        // The rule makes the client's node track its connections, including those that are redispatched.
        clients.put(
                "sockets",
                client.java(SteadyCaller.class, VIP, "7000")
                        .agent(agent(client, "api") + ",allow-from=nobody")
                        .start());
        clients.put("TUN", workload.java(SteadyCaller.class, VIP, "7000").start());
        clients.put(
                "mesh", client.java(SteadyCaller.class, edge.address(), "8080").start());
        tally(300);
    }

    @Test
    void noNewConnectionFailsAfterABackendIsClosedKilledPausedOrCutOff() throws Exception {
        Backend closed = backends.removeFirst();
        closed.process().send("close");
        closed.process().awaitLine("listener closed");
        assertNoneOfAThousandFails("closed");
        assertThat(command("service", "inspect", "web"))
                .containsPattern(closed.name() + " on .* avoided on 7000/tcp \\(refused\\)");
        assertThat(command("explain", "--from", "tun", "web:7000"))
                .contains("avoids " + closed.name() + " on 7000/tcp (refused)");
        assertThat(run(edge, "curl", "-s", "--noproxy", "*", "http://127.0.0.1:9323/metrics"))
                .contains("dunlin_service_avoided_backends{network=\"overlay\",service=\"web\"} 1");
        closed.process().terminate();

        replaceOldest(false).process().kill();
        assertNoneOfAThousandFails("killed");

        run(edge, "kill", "-STOP", Long.toString(replaceOldest(true).process().pid()));
        assertNoneOfAThousandFails("paused");

        run(
                replaceOldest(false).host(),
                "nft",
                "table inet cut { chain in { type filter hook input priority 0; drop; }; chain out { type filter hook output priority 0; drop; }; }");
        assertNoneOfAThousandFails("cut off");
    }

    @Test
    void aJmxPortMakesNoBackend() throws Exception {
        String jmx = "-Dcom.sun.management.jmxremote.";
        Backend starting = start(false, jmx + "port=9010", jmx + "authenticate=false", jmx + "ssl=false");
        beginTally();
        tally(300);
        assertThat(command("service", "inspect", "web")).doesNotContainPattern(starting.name() + " on .*, healthy");
        listen(starting);
        tally(0);
    }

    /** Half of the replaced JVMs use the agent, and half the library. */
    @Test
    void noCallFailsDuringRollingReplacements() throws Exception {
        int replacements = Integer.getInteger("dunlin.replacements", 4);
        beginTally();
        for (int i = 0; i < replacements; i++) {
            replaceOldest(i % 2 == 0).process().terminate();
        }
        assertNoneFails(replacements + " replacements", 0);
    }

    /** Adds a backend, and returns the oldest one when all serve. */
    private Backend replaceOldest(boolean usesLibrary) throws Exception {
        listen(start(usesLibrary));
        tally(0);
        return backends.removeFirst();
    }

    private void listen(Backend backend) {
        backend.process().send("listen");
        backends.add(backend);
    }

    private void assertNoneOfAThousandFails(String event) {
        beginTally();
        assertNoneFails(event, 1000);
    }

    private void assertNoneFails(String event, int calls) {
        Map<String, String> results = tally(calls);
        System.out.println(event + ": " + results);
        assertThat(results)
                .as(event)
                .allSatisfy((_, result) -> assertThat(result).startsWith("0 of "));
    }

    private void beginTally() {
        clients.values().forEach(client -> client.send("begin"));
    }

    /** Waits until each client has made this many calls, and has reached all backends. */
    private Map<String, String> tally(int calls) {
        String tag = "tally-" + ++tallies + " ";
        String request = backends.stream().map(Backend::name).collect(Collectors.joining(" ", tag + calls + " ", ""));
        clients.values().forEach(client -> client.send(request));
        var results = new LinkedHashMap<String, String>();
        clients.forEach((path, client) -> results.put(path, client.awaitValue(tag)));
        return results;
    }

    private Backend start(boolean usesLibrary, String... options) throws Exception {
        String name = "web-" + ++started;
        Host host = lab.namespaceHost("w" + started);
        List<Path> classPath = List.of(
                Path.of("../../cli/target/overlay-node.jar"),
                Path.of(NamedBackend.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()));
        String main = NamedBackend.class.getName();
        Jvm jvm = usesLibrary
                ? host.java(classPath, main, name, key(host), edge.address())
                        .options("--enable-native-access=ALL-UNNAMED")
                : host.java(classPath, main, name).agent(agent(host, "web") + ",name=" + name);
        Child process = jvm.options(options).label(name).start();
        process.awaitLine("in main");
        return new Backend(name, host, process);
    }

    private String agent(Host host, String service) {
        return "private,service=" + service + ",key-file=" + key(host) + ",join=" + edge.address();
    }

    private static String key(Host host) {
        return host.write("key", StartFailureTest.KEY).toString();
    }

    private String control() {
        return edge.directory().resolve("c.sock").toString();
    }

    private String command(String... words) {
        Child command = edge.overlayNode(Stream.concat(Stream.of(words), Stream.of("--control", control()))
                        .toArray(String[]::new))
                .asRoot()
                .start();
        command.awaitExit();
        return command.output();
    }

    private String run(Host host, String... command) {
        return lab.namespaces().run(host.name(), command).orFail().output();
    }
}
