package io.dunlin.interop.programs;

import static io.dunlin.interop.programs.MixedJdksNamespaceTest.installed;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@EnabledOnOs(OS.LINUX)
class NativeCallsOn17Test {
    @RegisterExtension
    final Lab lab = new Lab();

    private final EncryptedNetwork network = new EncryptedNetwork();

    @Test
    void safepointsDoNotChangeTheErrorOfACall() {
        Child program = lab.loopbackHost()
                .java(Safepoints.class, "fail", Jvm.AGENT_JAR.toString())
                .on(installed(17))
                .options(
                        "--add-modules=jdk.incubator.foreign",
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:TieredStopAtLevel=4")
                .start();

        assertThat(program.awaitValue("results: ")).as("only EBADF").isEqualTo("{-9=5000000}");
    }

    @ParameterizedTest
    @CsvSource({"Serial, G1", "Z, Parallel"})
    void safepointsLoseNoDataWithAnyCollector(String serversCollector, String clientsCollector) {
        Host first = lab.loopbackHost();
        Host second = lab.loopbackHost();
        Child server = start(first, "serve", serversCollector, network.options("server", first));
        server.awaitLine("listening");
        Child client = start(second, "call", clientsCollector, network.options("client", second, first));

        assertThat(client.awaitValue("intact: ")).isEqualTo("10000");
        assertThat(first.overlayNode("status").run()).contains("UDP_GRO", "OpenSSL", "everything is up");
        assertThat(server.output() + client.output()).doesNotContainIgnoringCase("warning", "error");
    }

    private static Child start(Host host, String command, String collector, String options) {
        return host.java(Safepoints.class, command)
                .on(installed(17))
                .options("-XX:-UseSerialGC", "-XX:+Use" + collector + "GC", "-XX:TieredStopAtLevel=4")
                .agent(options)
                .start();
    }
}
