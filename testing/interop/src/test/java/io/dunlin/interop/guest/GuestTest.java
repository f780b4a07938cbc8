package io.dunlin.interop.guest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import java.io.File;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class GuestTest {
    private static final Pattern PROMOTED = Pattern.compile("(?i)server.* (reachable|leader)");

    @RegisterExtension
    final Lab lab = new Lab();

    private static Jvm application(Host host, String... commands) {
        return host.java(Application.class, commands)
                .libraries(MavenProject.classPath("programs/providers"))
                .options("-Xss256k");
    }

    private static Jvm withLibrary(Host host, Class<?> main, String... arguments) {
        List<Path> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .toList();
        return host.java(classPath, main.getName(), arguments)
                .libraries(MavenProject.classPath("programs/providers"))
                .on(Jdk.BUILD);
    }

    private void assertPropertiesTakeEffect(Child withAgent) {
        String expected = application(lab.loopbackHost(), "properties").start().awaitValue("properties -> ");
        assertThat(expected).contains("Asia/Tokyo", "true", "TLSv1.1", "[TLS_RSA_WITH_AES_128_CBC_SHA]");
        assertThat(withAgent.awaitValue("properties -> ")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "java.net.preferIPv4Stack=true jdk.net.hosts.file=hosts java.security.egd=file:/dev/zero"
                        + " user.language.format=de | [localhost/127.0.0.9], shop.test",
                "jdk.net.hosts.file=hosts java.net.preferIPv6Addresses=true securerandom.source=file:/dev/zero"
                        + " crypto.policy=unlimited | [DRBG, true, true]",
                "localhost java.net.preferIPv4Stack=true jdk.net.hosts.file=hosts"
                        + " java.util.concurrent.ForkJoinPool.common.parallelism=11 | [11, true]"
            })
    void propertiesThatTheJdkReadsOnceHaveTheSameEffectsWithTheAgent(String settings, String effect) {
        Host host = lab.loopbackHost();
        host.write("hosts", "127.0.0.9 localhost\n::1 localhost\n127.0.0.1 shop.test\n");
        String[] arguments = settings.split(" ", -1);
        Child plain = host.java(LateSettings.class, arguments).start();
        Child guest = host.java(LateSettings.class, arguments)
                .agent("name=guest,private=false")
                .start();

        assertThat(guest.awaitValue("effects -> "))
                .isEqualTo(plain.awaitValue("effects -> "))
                .contains(effect);
        assertThat(guest.output()).doesNotContain("the program sets");
    }

    @Test
    void aClusterWithAKeyToleratesTheApplicationsSettingsAndStackOverflows() {
        Host host = lab.loopbackHost();
        String network = "network=backend,encrypted,key-file="
                + host.write(
                        "key", Base64.getEncoder().encodeToString("k".repeat(32).getBytes(UTF_8)));
        Child server = application(host, "properties", "customize", "listen")
                .options("-XX:MaxDirectMemorySize=2m")
                .agent("name=server," + network)
                .start();
        assertPropertiesTakeEffect(server);
        assertThat(server.awaitValue("customize -> ")).isEqualTo("Conscrypt");
        server.awaitLine("listen -> ");

        Child client = application(lab.loopbackHost(), "overflow", "call")
                .agent("name=client,join=" + host.address() + "," + network)
                .start();

        assertThat(client.awaitValue("overflow -> ")).isEqualTo("6");
        assertThat(client.awaitValue("call -> ")).isEqualTo("42");
        assertThat(client.output()).doesNotContain("StackOverflowError");
        client.send("late-property");
        assertThat(client.awaitLine("java.security.properties")).contains("warning", "-D");
    }

    @Test
    void aSwarmsTlsAndTheApplicationsSettingsAreIndependent() {
        Host manager = lab.loopbackHost();
        withLibrary(manager, CustomizedNode.class, "run", "--name", "manager", "--state", "state")
                .start()
                .awaitLine("no node runs here yet");
        String init = manager.overlayNode(
                        "swarm", "init", "--advertise-addr", manager.address(), "--listen-addr", manager.address())
                .run();
        manager.overlayNode("network", "create", "--attachable", "--opt", "encrypted", "backend")
                .run();
        Path token = manager.write("token", init);
        Child server = application(lab.loopbackHost(), "properties", "customize", "listen")
                .agent("name=server,network=backend,state=state,join=" + manager.address() + ",token-file=" + token)
                .start();
        assertPropertiesTakeEffect(server);
        server.awaitLine("listen -> ");

        // A promotion needs new TLS connections in both directions.
        manager.overlayNode("node", "promote", "server").run();
        Host host = lab.loopbackHost();
        String output = withLibrary(host, LibraryApplication.class, host.address(), manager.address(), token.toString())
                .run();

        assertThat(output).contains("Conscrypt got 42");
        long deadline = System.nanoTime() + Child.TIMEOUT.toNanos();
        String nodes;
        do {
            nodes = manager.overlayNode("node", "ls").run();
        } while (!PROMOTED.matcher(nodes).find() && System.nanoTime() - deadline < 0);
        assertThat(nodes).as("the nodes, after %s", server.output()).containsPattern(PROMOTED);
    }
}
