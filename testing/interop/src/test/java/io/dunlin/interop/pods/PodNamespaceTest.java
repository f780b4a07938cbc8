package io.dunlin.interop.pods;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.interop.lab.ReleasedJars;
import io.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs pods without a cluster. The API server is unreachable, so each agent starts from a saved view, in which the Service
 * {@code web} leads from port 80 to 8080 of the pod {@code web}.
 */
@Tag("slow")
@Timeout(300)
class PodNamespaceTest {
    private static final List<String> APIS = List.of("socket", "channel", "asynchronous");
    private static final String KEY =
            Base64.getEncoder().encodeToString("a key of thirty-two bytes, here.".getBytes(UTF_8));
    private static final String SERVICE = "10.96.0.5:80";
    private static final String WEB = "192.168.39.1";
    private static final String CLIENT = "192.168.39.2";

    private static final String VIEW = """
            {"version": 1,
             "/api/v1/namespaces/shop/services": [
              {"metadata": {"name": "web"}, "spec": {"clusterIPs": ["10.96.0.5"], "ports": [{"name": "", "port": 80}]}}],
             "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices": [
              {"metadata": {"name": "a", "labels": {"kubernetes.io/service-name": "web"}}, "ports": [{"name": "", "port": 8080}],
               "endpoints": [{"addresses": ["192.168.39.1"], "targetRef": {"uid": "web", "name": "web"}}]},
              {"metadata": {"name": "b", "labels": {"kubernetes.io/service-name": "dunlin-MODE"}},
               "endpoints": [{"addresses": ["192.168.39.1"], "targetRef": {"uid": "web", "name": "web"}}]},
              {"metadata": {"name": "c", "labels": {"kubernetes.io/service-name": "dunlin-permissive"}},
               "endpoints": [{"addresses": ["192.168.39.2"], "targetRef": {"uid": "client", "name": "client"}}]}]}
            """;

    @RegisterExtension
    final Lab lab = new Lab();

    private final Host web = lab.namespaceHost("web");
    private final Host client = lab.namespaceHost("client");

    private void prepare(String modeOfWeb) throws IOException {
        for (Host pod : List.of(web, client)) {
            Files.copy(lab.readableCopy(Jvm.AGENT_JAR), jarOf(pod));
            Map.of(
                            "name",
                            pod.name(),
                            "uid",
                            pod.name(),
                            "namespace",
                            "shop",
                            "labels",
                            "app=\"" + pod.name() + "\"",
                            "cluster.key",
                            KEY,
                            "view",
                            VIEW.replace("MODE", modeOfWeb))
                    .forEach(pod::write);
        }
    }

    private static Path jarOf(Host pod) {
        return pod.directory().resolve("dunlin-agent.jar");
    }

    private static Jvm member(Host pod, String options) {
        return pod.java(PodProgram.class)
                .options("-XX:MaxDirectMemorySize=1m") // The agent's packet buffers must not count against this.
                .options("-javaagent:" + jarOf(pod) + "=kubernetes=" + options)
                .environment("DUNLIN_POD_IP", pod.address())
                .environment("DUNLIN_POD_DIRECTORY", pod.directory().toString())
                .environment("KUBERNETES_SERVICE_HOST", "127.0.0.1")
                .environment("KUBERNETES_SERVICE_PORT", "443");
    }

    private static String ask(Child program, String command) {
        program.send(command);
        return program.awaitValue(command + " -> ");
    }

    private static String status(Host pod) {
        return pod.java(List.of(), "-jar", jarOf(pod).toString(), "status").run();
    }

    private static String diagnose(Host pod, int exitStatus, String command) {
        String[] arguments = Stream.concat(Stream.of(jarOf(pod).toString()), Stream.of(command.split(" ", -1)))
                .toArray(String[]::new);
        Child tool = pod.java(List.of(), "-jar", arguments).start();
        assertThat(tool.awaitExit()).as(tool.output()).isEqualTo(exitStatus);
        return tool.output();
    }

    private void filter(String rule) {
        lab.namespaces()
                .run("web", "nft", "table ip guard { chain in { type filter hook input priority 0; " + rule + "; }; }")
                .orFail();
    }

    private void signal(String name, Child program) {
        lab.namespaces()
                .run("web", "sh", "-c", "kill -" + name + " " + program.pid())
                .orFail();
    }

    /** Listens with each API, from port 8080 on. */
    private static void listenWithAll(Child server, String address) {
        for (int i = 0; i < APIS.size(); i++) {
            assertThat(ask(server, "listen " + APIS.get(i) + " " + address + ":" + (8080 + i)))
                    .isEqualTo("listening");
        }
    }

    @Test
    void membersUseTheOverlayAndEverybodyElseTheKernel() throws IOException {
        prepare("permissive");
        Child server = member(web, "permissive").start();
        Child caller = member(client, "permissive").start();
        Child outsider = client.java(PodProgram.class).start();
        listenWithAll(server, WEB);

        for (int i = 0; i < APIS.size(); i++) {
            String call = "call " + APIS.get(i) + " " + WEB + ":" + (8080 + i) + " /";
            assertThat(ask(caller, call)).endsWith("client at " + CLIENT);
            assertThat(ask(outsider, call)).endsWith("unknown at " + CLIENT);
            assertThat(ask(caller, "call " + APIS.get(i) + " " + SERVICE + " /"))
                    .isEqualTo("/" + SERVICE + " says HTTP/1.1 202 client at " + CLIENT);
        }
        assertThat(ask(caller, "call-from " + CLIENT + " " + SERVICE)).endsWith("client at " + CLIENT);
        assertThat(ask(server, "call socket " + SERVICE + " /"))
                .isEqualTo("/" + SERVICE + " says HTTP/1.1 202 unknown at " + WEB);
        assertThat(ask(caller, "call socket " + WEB + ":9 /")).contains("Connection refused");
        assertThat(ask(caller, "send " + WEB + ":9")).isEqualTo("sent");
        assertThat(ask(caller, "interfaces")).isEqualTo(ask(outsider, "interfaces"));
        assertThat(ask(caller, "host")).isEqualTo(ask(outsider, "host"));
        assertThat(status(web))
                .contains("paired with: client", "from pod client.shop (" + CLIENT + ") on port 8082", "3 times");

        caller.send("call socket " + SERVICE + " /forever");
        var _ = server.awaitLine("holding a call");
        server.kill();
        assertThat(caller.awaitValue("/forever -> ")).contains("Connection reset");
    }

    @ParameterizedTest
    @ValueSource(strings = {"permissive", "strict"})
    void theKernelDecidesOnEachPortAndTheProgramSeesNoProof(String mode) throws IOException {
        Lab.assumeNamespaces("nft");
        prepare(mode);
        filter("tcp dport 8085 drop; tcp dport 8086 reject with tcp reset");
        Child server = member(web, mode).start();
        Child caller = member(client, "permissive").start();
        List<String> kinds = List.of("socket", "channel", "asynchronous", "selector", "late", "socket", "socket");
        for (int i = 0; i < kinds.size(); i++) {
            assertThat(ask(server, "listen " + kinds.get(i) + " 0.0.0.0:" + (8080 + i)))
                    .isEqualTo("listening");
        }

        assertThat(ask(caller, "hold " + WEB + ":8084"))
                .as("while the program does not accept")
                .isEqualTo("connected");
        var _ = ask(server, "release");
        for (int port = 8080; port <= 8084; port++) {
            assertThat(ask(caller, "call socket " + WEB + ":" + port + " /")).endsWith("client at " + CLIENT);
        }
        assertThat(ask(caller, "connect " + WEB + ":8085 3000"))
                .contains("Connect timed out", "port 8085 get no response");
        assertThat(ask(caller, "connect " + WEB + ":8086 3000")).contains("Connection refused", "NetworkPolicy");

        assertThat(ask(server, "accepted")).isEqualTo("6");
        assertThat(status(web)).doesNotContain("not encrypted", "refused outsiders: 1", "on port 808");
        assertThat(status(client)).doesNotContain("not encrypted", "on port 808");
        lab.namespaces().run("web", "nft", "flush", "ruleset").orFail();
        assertThat(ask(caller, "call socket " + WEB + ":8085 /")).endsWith("client at " + CLIENT);
    }

    @Test
    void aLaterPolicyAppliesToNewConnectionsWithinAMinute() throws IOException {
        Lab.assumeNamespaces("nft");
        prepare("permissive");
        Child server = member(web, "permissive").start();
        Child caller = member(client, "permissive").start();
        var _ = ask(server, "listen selector 0.0.0.0:8080");
        String call = "call socket " + SERVICE + " /";
        assertThat(ask(caller, call)).endsWith("client at " + CLIENT);
        assertThat(ask(client.java(PodProgram.class).start(), "call socket " + WEB + ":8080 /"))
                .endsWith("unknown at " + CLIENT);

        filter("tcp dport 8080 reject with tcp reset");

        Await.await(
                Duration.ofMinutes(1),
                () -> "the port is still open",
                () -> ask(caller, call).contains("check the NetworkPolicy"));
    }

    @Test
    void anExitingPodWaitsForAPeerThatStalls() throws IOException {
        prepare("permissive");
        Child server = member(web, "permissive").start();
        Child job = member(client, "permissive").start();
        assertThat(ask(server, "sink 0.0.0.0:8080")).isEqualTo("listening");

        job.send("write-and-exit " + WEB + ":8080 300000");
        Await.await(Duration.ofMinutes(1), job::output, () -> job.output().contains("has read nothing for 30 s"));
        server.send("release");

        assertThat(server.awaitValue("received ")).isEqualTo("300000");
        assertThat(job.awaitExit()).isZero();
    }

    /** The pods are strict, so that a failure to pair cannot hide behind the kernel's path. */
    @ParameterizedTest
    @CsvSource({"newest, true", "newest, false"})
    void aCurrentPodPairsWithOneOfARelease(ReleasedJars release, boolean isServerOld) throws IOException {
        prepare("strict");
        Files.copy(lab.readableCopy(release.agent()), jarOf(isServerOld ? web : client), REPLACE_EXISTING);
        Child server = member(web, "strict,allow-from=client:8080").start();
        Child caller = member(client, "strict").start();
        listenWithAll(server, "0.0.0.0");

        assertThat(ask(caller, "call socket " + SERVICE + " /")).endsWith("202 client at " + CLIENT);
        assertThat(ask(caller, "call socket " + WEB + ":8081 /")).contains("Connection refused");
        assertThat(ask(caller, "call socket " + WEB + ":8083 /"))
                .contains("pod web is strict, and its JVM does not listen");
        assertThat(status(web)).contains("paired with: client");
    }

    @Test
    void aStrictPodAnswersOnlyItsProbesEvenFromAMembersAddress() throws IOException {
        prepare("strict");
        Child server = member(web, "strict,allow-from=client:8080-8081")
                .environment("DUNLIN_PROBE", "8080/ready 8081/ready 8082/ready")
                .start();
        Child caller = member(client, "permissive").start();
        Child outsider = client.java(PodProgram.class).start();
        listenWithAll(server, "0.0.0.0");
        Child second = member(web, "strict").start();
        assertThat(ask(second, "listen socket 0.0.0.0:8083")).isEqualTo("listening");

        for (int port = 8080; port <= 8082; port++) {
            assertThat(ask(outsider, "call socket " + WEB + ":" + port + " /ready"))
                    .endsWith("says HTTP/1.1 202");
            assertThat(ask(outsider, "call socket " + WEB + ":" + port + " /")).doesNotContain("202");
        }
        assertThat(ask(outsider, "call socket " + WEB + ":8083 /")).doesNotContain("202");
        assertThat(ask(second, "call socket " + WEB + ":8080 /")).endsWith("unknown at " + WEB);
        assertThat(ask(caller, "call socket " + SERVICE + " /")).endsWith("client at " + CLIENT);
        assertThat(ask(caller, "call socket " + WEB + ":8082 /")).contains("Connection refused");
        assertThat(ask(caller, "call socket " + WEB + ":8083 /"))
                .contains("pod web is strict, and its JVM does not listen");
        assertThat(ask(caller, "send " + WEB + ":9")).contains("UDP is not encrypted");
        assertThat(status(web)).contains("refused outsiders: 3", "1 not allowed, the latest from pod client");
    }

    @Test
    void aFatalFailureEndsAStrictPodAndMakesAPermissiveOneStepAside() throws IOException {
        prepare("permissive");
        Child server = member(web, "permissive").start();
        Child caller = member(client, "strict,host-port=8080").start();
        listenWithAll(server, "0.0.0.0");
        var _ = ask(caller, "listen socket 0.0.0.0:8080");
        awaitEncryptedCall(caller);

        server.send("fail-loops");
        var _ = server.awaitLine("the agent steps aside");
        assertThat(status(web)).contains("problem: thread dunlin-pod: it has ended after java.lang.AssertionError");
        assertThat(ask(server, "listen socket 0.0.0.0:8083")).isEqualTo("listening");
        for (int port = 8080; port <= 8083; port++) {
            assertThat(ask(caller, "call socket " + WEB + ":" + port + " /")).endsWith("unknown at " + CLIENT);
        }
        assertThat(ask(server, "call channel " + CLIENT + ":8080 /")).endsWith("unknown at " + WEB);

        caller.send("fail-loops");
        assertThat(caller.awaitExit()).isEqualTo(1);
        assertThat(caller.output()).contains("this pod is strict, but the agent cannot protect it: thread dunlin-pod");
    }

    private static void awaitEncryptedCall(Child caller) {
        Await.await(() -> ask(caller, "call socket " + WEB + ":8080 /").endsWith("client at " + CLIENT));
    }

    @Test
    void explainSaysWhetherACallWouldWorkAndBeEncrypted() throws IOException {
        prepare("strict");
        Child server = member(web, "strict,allow-from=client:8080").start();
        Child caller = member(client, "permissive")
                .environment("DUNLIN_ALLOW_FROM", "")
                .start();
        listenWithAll(server, "0.0.0.0");
        assertThat(ask(caller, "listen socket 0.0.0.0:8080")).isEqualTo("listening");
        assertThat(caller.output()).contains("warning: DUNLIN_ALLOW_FROM is empty");
        assertThat(ask(client.java(PodProgram.class).start(), "listen socket 0.0.0.0:9000"))
                .isEqualTo("listening");

        assertThat(diagnose(client, 0, "explain " + SERVICE))
                .containsPattern("keys +ok +encrypted to pod web.shop")
                .contains("connected to pod web.shop (" + WEB + ") on port 8080");
        assertThat(diagnose(client, 1, "explain " + WEB + ":8081")).contains("Connection refused", "DUNLIN_ALLOW_FROM");
        assertThat(diagnose(client, 1, "explain " + WEB + ":8083")).contains("is strict, and its JVM does not listen");
        assertThat(diagnose(web, 0, "explain " + CLIENT + ":9000 --json"))
                .contains("not encrypted to pod client.shop", "\"warning\"", "\"reachable\"");
        assertThat(diagnose(client, 2, "explain web")).contains("expected NAME:PORT");
        assertThat(status(web)).doesNotContain("problem: traffic");
        assertThat(status(client)).contains("outgoing encrypted connections: 0");
    }

    @Test
    void aWrongKeyThatFailsEveryCallIsAProblem() throws IOException {
        prepare("strict");
        client.write("cluster.key", KEY.replace('a', 'b').replace('Y', 'Z'));
        var _ = ask(member(web, "strict").start(), "listen socket 0.0.0.0:8080");
        Child caller = member(client, "permissive").start();

        while (!ask(caller, "call socket " + SERVICE + " /").contains("it has another key")) {
            assertThat(caller.output()).doesNotContain(" 202 ");
        }

        assertThat(caller.output()).contains("warning: calls fail, because pod web is strict");
        assertThat(status(client)).contains("problem: calls fail, because pod web is strict, and it has another key");
        assertThat(diagnose(client, 0, "status --json"))
                .containsPattern("\"kind\" ?: \"node\",\\s+\"subject\" ?: \"calls\"");
    }

    @ParameterizedTest
    @CsvSource({"tcp, get no response", "udp, do not pass"})
    void aBlockedPortLeavesThePairOnTheKernelsPath(String protocol, String finding) throws IOException {
        Lab.assumeNamespaces("nft");
        prepare("permissive");
        filter(protocol + " dport 7948 drop");
        Child server = member(web, "permissive").start();
        Child caller = member(client, "permissive").start();
        var _ = ask(server, "listen socket 0.0.0.0:8080");

        assertThat(ask(caller, "call socket " + WEB + ":8080 /")).endsWith("unknown at " + CLIENT);

        assertThat(status(client))
                .contains("problem: traffic is not encrypted to pod web.shop", finding, "NetworkPolicy");
    }

    @Test
    void aNeighborThatKnewThePreviousHolderOfAnAddressReachesTheNewOne() throws IOException {
        prepare("strict");
        Child caller = member(client, "permissive").start();
        var _ = ask(caller, "listen socket 0.0.0.0:8080");
        // The entry outlives the test, so only the new pod can correct it.
        String script = """
                device=$(ip -oneline route get ADDRESS | cut -d ' ' -f 3)
                echo 3600000 >/proc/sys/net/ipv4/neigh/$device/base_reachable_time_ms
                ip neighbor replace ADDRESS dev $device lladdr 02:00:00:00:00:99 nud reachable
                """.replace("ADDRESS", WEB);
        lab.namespaces().run("client", "sh", "-ec", script).orFail();
        lab.namespaces().run("web", "ip", "neighbor", "flush", "all").orFail();

        var _ = ask(member(web, "strict").start(), "listen socket 0.0.0.0:8080");

        while (!ask(caller, "call socket " + SERVICE + " /").endsWith("client at " + CLIENT)) {
            assertThat(caller.output()).doesNotContain("warning: calls fail");
        }
    }

    @Test
    void anAgentThatCannotHelpStepsAsideUnlessThePodIsStrict() throws IOException {
        prepare("permissive");
        Child supervisor = member(web, "permissive").start();
        var _ = ask(supervisor, "interfaces");
        assertThat(ask(supervisor, "call socket " + WEB + ":9 /")).contains("Connection refused");
        assertThat(ask(supervisor, "call channel 127.0.0.1:9 /")).contains("Connection refused");
        Child first = member(web, "permissive").start();
        var _ = ask(first, "listen socket 0.0.0.0:8080");
        Child second = member(web, "permissive").start();
        assertThat(ask(second, "call socket " + WEB + ":8080 /")).endsWith("unknown at " + WEB);
        assertThat(ask(second, "call socket " + CLIENT + ":9 /")).contains("Connection refused");
        assertThat(supervisor.output()).doesNotContain("dunlin:");
        assertThat(first.output()).contains("dunlin: pod web is permissive at " + WEB);
        assertThat(second.output()).contains("steps aside", "such as its first JVM, has port 7948");

        Child small = member(client, "permissive").options("-Xmx64m").start();
        assertThat(ask(small, "call channel " + WEB + ":8080 /")).endsWith("unknown at " + CLIENT);
        assertThat(small.output()).contains("steps aside", "the heap has only");
        assertThat(diagnose(client, 1, "status --check")).contains("has stepped aside: the heap has only");
        assertThat(diagnose(web, 1, "status --check"))
                .contains("problem: traffic is not encrypted from pod client.shop");

        Files.delete(client.directory().resolve("cluster.key"));
        Child keyless = member(client, "permissive").start();
        assertThat(ask(keyless, "call channel " + WEB + ":8080 /")).endsWith("unknown at " + CLIENT);
        assertThat(keyless.output()).contains("steps aside", "cluster.key");
        Child strict = member(client, "strict").start();
        strict.send("listen socket 0.0.0.0:8080");
        assertThat(strict.awaitExit()).isEqualTo(1);
        assertThat(strict.output()).contains("this pod is strict, but the agent cannot protect it", "cluster.key");
    }

    @Test
    void theMemberReportsWhatThePodsOtherProgramsDo() throws IOException {
        prepare("strict");
        var _ = ask(member(web, "strict").start(), "listen socket 0.0.0.0:8080");
        var _ = ask(web.java(PodProgram.class).start(), "listen socket 0.0.0.0:9404");
        var _ = ask(web.java(PodProgram.class).start(), "listen socket 127.0.0.1:9405");
        Child caller = member(client, "permissive").start();
        awaitEncryptedCall(caller);
        Child forked = member(client, "permissive").start();
        var _ = ask(forked, "listen socket 0.0.0.0:7077");
        web.java(PodProgram.class).start().send("call socket " + CLIENT + ":7077 /forever");
        var _ = forked.awaitLine("holding a call");

        assertThat(diagnose(web, 1, "status --check"))
                .contains("serves anyone on port 9404")
                .doesNotContain("9405", "port 8080");
        assertThat(diagnose(client, 1, "status --check"))
                .contains("from pod web.shop (" + WEB
                        + ") on port 7077, because another JVM of this pod has stepped aside");
    }

    @Test
    void aPausedPodTimesOutInsteadOfGettingClearText() throws IOException {
        prepare("permissive");
        Child server = member(web, "permissive").start();
        var _ = ask(server, "listen socket 0.0.0.0:8080");
        Child caller = member(client, "permissive").start();

        signal("STOP", server);
        try {
            assertThat(ask(caller, "connect " + WEB + ":8080 1000")).contains("Connect timed out", "has not answered");
        } finally {
            signal("CONT", server);
        }

        assertThat(ask(caller, "call socket " + WEB + ":8080 /")).endsWith("client at " + CLIENT);
    }

    @Test
    void aPermissiveProgramMayInsistOnEpoll() throws IOException {
        prepare("permissive");
        List<Path> netty = MavenProject.classPath("netty/4.1");

        assertThat(ask(member(web, "permissive").libraries(netty).start(), "epoll"))
                .isEqualTo("available: false");
        assertThat(ask(
                        member(client, "permissive")
                                .options("-Xmx64m")
                                .libraries(netty)
                                .start(),
                        "epoll"))
                .isEqualTo("available: true");
    }

    @Test
    void theLabelGivesWayToAJvmsOwnAgentUnlessThePodIsStrict() throws IOException {
        prepare("permissive");
        String label = "-javaagent:" + jarOf(web) + "=kubernetes=";
        String own = "-javaagent:" + lab.readableCopy(Jvm.AGENT_JAR) + "=name=own,key-file="
                + web.directory().resolve("cluster.key");

        for (List<String> flags : List.of(List.of(label + "permissive", own), List.of(own, label + "permissive"))) {
            Child jvm = withAgents(flags.get(0), flags.get(1));
            assertThat(ask(jvm, "interfaces")).contains("dunlin0");
            assertThat(jvm.output()).contains("dunlin/encryption steps aside", "dunlin: own is ");
            jvm.kill();
        }

        Child strict = withAgents(label + "strict", own);
        assertThat(strict.awaitExit()).isEqualTo(2);
        assertThat(strict.output()).contains("this pod is strict", "has a Dunlin agent of its own");
    }

    private Child withAgents(String inherited, String onCommandLine) {
        return web.java(PodProgram.class)
                .environment("JAVA_TOOL_OPTIONS", inherited)
                .environment("DUNLIN_POD_IP", WEB)
                .environment("DUNLIN_NODE_IP", "192.168.39.254")
                .environment("DUNLIN_POD_DIRECTORY", web.directory().toString())
                .options(onCommandLine)
                .start();
    }
}
