package io.dunlin.interop.lifecycle;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.OrdinaryUser;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a JVM in a container needs: probes, mounted secrets, and diagnosis with nothing but its JDK. */
@Tag("slow")
class ContainerTest {
    @RegisterExtension
    final Lab lab = new Lab();

    /** Returns the response of the status port, or the reason why there is none. */
    private static String get(Host host, String path) {
        try (var socket = new Socket(host.address(), 9464)) {
            socket.setSoTimeout((int) Child.TIMEOUT.toMillis());
            socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    void theProbesFollowTheJvmAndNotItsPeers() {
        Host seed = lab.loopbackHost();
        Host host = lab.loopbackHost();
        String common = "private,data-path-port=4790,wait=2m,key-file=" + seed.write("key", StartFailureTest.KEY);
        Child web = host.java(Puppet.class)
                .agent(common + ",service=web,join=" + seed.address() + ",status-port=" + host.address() + ":9464")
                .start();
        web.awaitLine("waiting up to");
        assertThat(get(host, "/livez")).contains("200 OK");
        assertThat(get(host, "/readyz")).contains("503", "joining");

        Child peer = seed.java(Puppet.class).agent(common + ",name=peer").start();
        web.awaitLine("ready as");
        assertThat(get(host, "/readyz")).contains("503", "does not listen");
        web.send("listen-everywhere");
        await(() -> get(host, "/readyz").contains("200 OK"));
        assertThat(get(host, "/metrics")).contains("200 OK", "dunlin_", "jvm_memory_used_bytes");
        assertThat(host.overlayNode("status").run()).contains("port 4790");

        peer.kill();
        web.send("await-unknown peer");
        web.awaitLine("-> unknown");
        assertThat(get(host, "/livez")).contains("200 OK");
        assertThat(get(host, "/readyz")).contains("200 OK");

        web.send("hang-on-exit");
        web.send("exit");
        await(() -> get(host, "/readyz").contains("draining"));
        assertThat(get(host, "/livez")).contains("200 OK");
    }

    @ParameterizedTest
    @CsvSource({
        "private, 0.0.0.0, 19465",
        "private, 0.0.0.0, http://localhost:19465/ready",
        "private, 127.0.0.1, http://localhost:19465/ready",
        "listen=overlay, 0.0.0.0, http://localhost:19465/ready"
    })
    void theApplicationSaysWhenItIsReadyAlthoughItsSharedThreadsAreBusy(String exposure, String bound, String ready) {
        Host host = lab.loopbackHost();
        Child web = host.java(ProbedServer.class, bound, "19465")
                .agent(exposure + ",service=web,allow-from=api,ready=" + ready + ",status-port=" + host.address()
                        + ":9464,key-file=" + host.write("key", StartFailureTest.KEY))
                .start();
        web.awaitLine("exporting on");
        await(() -> get(host, "/readyz").contains("does not listen on port 19465"));
        web.send("200");
        await(() -> get(host, "/readyz").contains("200 OK"));
        if (ready.startsWith("http")) {
            web.send("503");
            await(() -> get(host, "/readyz").contains("/ready answers with status 503"));
        } else {
            assertThat(host.overlayNode("status").run()).contains("everything is up");
        }
        assertThat(get(host, "/livez")).contains("200 OK");
        web.closeInput();
        assertThat(web.awaitSuccess().lines().filter("a carrier is busy"::equals))
                .hasSizeLessThan(2);
    }

    @Test
    void replicasShareAConfigurationFileAndFollowItsKeyFile() {
        Host host = lab.loopbackHost();
        host.write("key", StartFailureTest.KEY);
        Path file = host.write("node.yaml", """
                dataPath: {address: %1$s}
                gossip: {join: [%1$s], keyFile: key}
                """.formatted(host.address()));
        Jvm replica = host.java(Puppet.class, "listen").agentVerbatim("service=web,config=" + file);
        replica.start().awaitLine("ready as");
        Child second = replica.start();
        second.send("await-two web");
        second.awaitLine("await-two web -> [");
        host.write("key", StartFailureTest.KEY + "\n" + "Q".repeat(43) + "=");
        assertThat(second.awaitLine("has changed")).contains("also accepting");
    }

    @Test
    void aRestrictedPodReadsItsSecretAndIsDiagnosedFromInside() {
        Lab.assumeNamespaces("unshare", "nsenter");
        Host host = lab.namespaceHost("pod");
        String jar = lab.readableCopy(Jvm.AGENT_JAR).toString();
        Path source = host.write("Web.java", """
                class Web {
                    public static void main(String[] arguments) throws Exception {
                        var listener = new java.net.ServerSocket(8080);
                        System.out.println("listening");
                        while (true) listener.accept().close();
                    }
                }
                """);
        var user = new ArrayList<>(OrdinaryUser.prefix());
        user.addAll(List.of(
                "env",
                "-u",
                "XDG_RUNTIME_DIR",
                "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -javaagent:" + jar + "=name=web,private,key-file=/mnt/key"));
        var command = new ArrayList<>(
                List.of("unshare", "--mount", "--propagation=private", "sh", "-ec", """
                mount -t tmpfs secret /mnt; echo "$0" >/mnt/key; chmod 644 /mnt/key; mount -o remount,bind,ro /mnt
                mount -t tmpfs shm /dev/shm; mount --bind /tmp /tmp; mount -o remount,bind,ro /tmp
                exec "$@"
                """, StartFailureTest.KEY));
        command.addAll(user);
        command.addAll(List.of(Jdk.TESTED.tool("java"), source.toString()));
        Child web = lab.startIn("pod", "web", command);
        web.awaitLine("listening");
        assertThat(web.output()).contains("dunlin: web is").doesNotContain("dunlin: warning");

        user.addAll(0, List.of("nsenter", "--mount", "--net", "--target", Long.toString(web.pid())));
        assertThat(exec(user, "java", "--limit-modules=java.instrument", "-jar", jar, "status")
                        .awaitSuccess())
                .contains("node web", "everything is up", "ENDPOINT");
        assertThat(exec(user, "java", "-jar", jar, "explain", "web:8080", "--json")
                        .awaitSuccess())
                .contains("\"reachable\"");
        Child closed = exec(user, "java", "-jar", jar, "explain", "web:81");
        assertThat(closed.awaitExit()).isEqualTo(1);
        assertThat(closed.output()).contains("fix: ");
        assertThat(exec(user, "java", "-jar", jar, "explain").awaitExit()).isEqualTo(2);
        for (String tool : List.of("java", "javac", "jps")) {
            assertThat(exec(user, tool, tool.equals("jps") ? "-q" : "-version").awaitSuccess())
                    .doesNotContain("dunlin: ");
        }
    }

    private Child exec(List<String> prefix, String tool, String... arguments) {
        var command = new ArrayList<>(prefix);
        command.add(Jdk.TESTED.tool(tool));
        command.addAll(List.of(arguments));
        return lab.start(tool, new ProcessBuilder(command));
    }

    @Test
    void theLogNamesADroppedPort() {
        Lab.assumeNamespaces("nft");
        Host first = lab.namespaceHost("first");
        Host second = lab.namespaceHost("second");
        String rules =
                "add table ip f; add chain ip f i { type filter hook input priority 0; }; add rule ip f i udp dport 4789 drop";
        lab.startIn("second", "nft", List.of("nft", rules)).awaitSuccess();
        String options = "private,join=" + first.address() + ",key-file=" + first.write("key", StartFailureTest.KEY);
        first.java(Puppet.class).agent(options).start().awaitLine("ready as");
        assertThat(second.java(Puppet.class).agent(options).start().awaitLine("4789"))
                .contains("warning", "data-path-port");
    }
}
