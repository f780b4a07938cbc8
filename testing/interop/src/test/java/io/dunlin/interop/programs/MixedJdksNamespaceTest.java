package io.dunlin.interop.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.UnderlayCapture;
import io.dunlin.interop.lifecycle.Puppet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Forms one cluster of the build's JDK and those in the variables {@code JAVA17_HOME} and {@code JAVA21_HOME}. */
@Tag("slow")
class MixedJdksNamespaceTest {
    private static final long UPLOAD_BYTES = 2_000_000;

    @RegisterExtension
    final Lab lab = new Lab();

    private record Member(String name, Host host, Child jvm) {}

    @Test
    void everyPairOfJdksExchangesKeysAndThenOnlyCiphertext() throws IOException {
        List<Jdk> jdks = List.of(installed(17), installed(21), Jdk.BUILD);
        List<Host> hosts = List.of(lab.namespaceHost("h1"), lab.namespaceHost("h2"), lab.namespaceHost("h3"));
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, hosts.getFirst(), Set.of(7000));
        List<Member> members = new ArrayList<>();
        for (Jdk jdk : jdks) {
            Host host = hosts.get(members.size());
            String name = "java" + jdk.feature();
            Child jvm = host.java(Puppet.class, "listen")
                    .on(jdk)
                    .agent(network.options(name, host, hosts.getFirst()))
                    .start();
            jvm.awaitLine("ready as");
            members.add(new Member(name, host, jvm));
        }

        // In a ring of three, every two members are neighbors.
        for (int i = 0; i < members.size(); i++) {
            Member client = members.get(i);
            Member server = members.get((i + 1) % members.size());
            server.jvm.send("call " + client.name);
            assertThat(server.jvm.awaitValue("call " + client.name + " -> ")).isEqualTo(client.name);
            client.jvm.send("upload-and-close " + server.name);
            assertThat(server.jvm.awaitValue("received ")).isEqualTo("" + UPLOAD_BYTES);
            assertThat(client.host.overlayNode("status").run()).containsPattern(server.name + " .* pairwise");
            client.jvm.send("isolation");
            assertThat(client.jvm.awaitValue("isolation -> "))
                    .as("the key exchange has not initialized the application's logging")
                    .startsWith("logging=OwnLogManager");
        }
        capture.assertOnlyEncrypted(members.size() * UPLOAD_BYTES);
    }

    @Test
    void theOldSocketsOfJdk17AreRefused() {
        for (String property : List.of("jdk.net.usePlainSocketImpl", "jdk.net.usePlainDatagramSocketImpl")) {
            Child refused = lab.loopbackHost()
                    .java(Puppet.class, "return")
                    .on(installed(17))
                    .options("-D" + property)
                    .agent("name=web")
                    .start();

            assertThat(refused.awaitExit()).isEqualTo(2);
            assertThat(refused.output()).contains(property + " selects sockets that would bypass the overlay");
        }
    }

    static Jdk installed(int feature) {
        String variable = "JAVA" + feature + "_HOME";
        String home = System.getenv().getOrDefault(variable, "");
        assumeTrue(
                !home.isEmpty(),
                variable + " is not set: tools/fetch-jdk " + feature + " DIRECTORY downloads that JDK");
        Jdk jdk = Jdk.at(home);
        assertThat(jdk.feature()).as(variable).isEqualTo(feature);
        return jdk;
    }
}
