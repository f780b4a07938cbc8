package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class StartFailureTest {
    static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void eachObstacleIsOneMessageAndLeavesTheClusterAlone() throws IOException {
        Host first = lab.loopbackHost();
        Path key = first.write("key", KEY + "\n");
        Child web = first.java(Puppet.class, "listen")
                .agent("name=web,network=plain,plaintext,key-file=" + key)
                .start();
        web.awaitLine("ready");
        String join = "join=" + first.address();
        Path otherKey = first.write("other", KEY.replace('M', 'N'));

        assertFails(
                1, "name=a,join=" + lab.loopbackHost().address(), "cannot reach the cluster at", "Connection refused");
        assertFails(1, "name=a," + join + ",key-file=" + otherKey, "the key differs from the cluster's");
        assertFails(1, "name=a," + join, "add key-file=FILE");
        assertFails(
                1,
                "name=web," + join + ",key-file=" + key,
                "the name \"web\" is in use by the node at " + first.address());
        assertFails(1, "name=a," + join + ",key-file=" + key, "network \"plain\" is not encrypted", "add plaintext");
        assertFails(2, "name=a,encrypted,state=state", "needs the cluster's key");
        assertFails(2, "name=a,key-file=" + first.write("zeros", "A".repeat(43) + "="), "zero");
        assertFails(2, "name=a,key-file=missing", "key file missing does not exist");
        assertFails(2, "name=a,subnet=127.0.0.0/8", "subnet 127.0.0.0/8 contains this host's address");

        Path wideKey = Files.writeString(first.write("wide", ""), KEY, StandardCharsets.UTF_16);
        assertFails(2, "name=a,key-file=" + wideKey, "key file " + wideKey + ", line 1: invalid UTF-8 text");

        Path windowsKey = first.write("windows", "\uFEFF" + KEY + "\r\n");
        assertThat(lab.loopbackHost()
                        .java(Puppet.class, "call web", "return")
                        .agent(join + ",plaintext,key-file=" + windowsKey)
                        .run())
                .contains("on network plain", "call web -> web");
        assertThat(web.output()).doesNotContain("NAME_CONFLICT");
    }

    @Test
    void aSecondAgentWithOtherOptionsIsRefused() {
        Host host = lab.loopbackHost();
        Child jvm = host.java(Puppet.class, "return")
                .environment("JAVA_TOOL_OPTIONS", "-javaagent:" + Jvm.AGENT_JAR + "=name=one,address=" + host.address())
                .agent("name=two")
                .start();

        assertThat(jvm.awaitExit()).isEqualTo(2);
        assertThat(jvm.output()).contains("dunlin: one is ", "dunlin: error: the agent is given twice");
    }

    @Test
    void tooLittleDirectMemoryIsExplained() {
        Child jvm = lab.loopbackHost()
                .java(Puppet.class, "return")
                .options("-XX:MaxDirectMemorySize=16k")
                .agent("name=a")
                .start();

        assertThat(jvm.awaitExit()).isEqualTo(1);
        assertThat(jvm.output()).contains("dunlin: error: the JVM has too little memory", "-XX:MaxDirectMemorySize");
    }

    @Test
    void encryptedRefusesAConfigurationFileWithAPlaintextNetwork() {
        Host host = lab.loopbackHost();
        String node = "node: a\ndataPath: {address: " + host.address() + "}\n";
        host.write("key", KEY);
        host.write("plain.yaml", node + "gossip: {keyFile: key}\nnetworks: [{name: plain, plaintext: true}]\n");

        Child plain = host.java(Puppet.class)
                .agentVerbatim("encrypted,config=plain.yaml")
                .start();
        assertThat(plain.awaitExit()).as(plain.output()).isEqualTo(1);
        assertThat(plain.output()).contains("is not encrypted, but the option encrypted requires it");
    }

    @Test
    void anUnwritableStateDirectoryEndsASwarmJoinWithoutWaiting() {
        Host host = lab.loopbackHost();
        Path token = host.write("token", "SWMTKN-1-" + "0".repeat(50) + "-" + "0".repeat(25));
        Child jvm = host.java(Puppet.class)
                .agent("network=n,wait=10m,join=" + lab.loopbackHost().address() + ",token-file=" + token + ",state="
                        + token.resolve("state"))
                .start();

        assertThat(jvm.awaitExit()).as(jvm.output()).isEqualTo(1);
        assertThat(jvm.output()).contains("dunlin: error: cannot write to the state directory");
    }

    @Test
    void aSignalEndsTheWaitQuietly() {
        Child jvm = lab.loopbackHost()
                .java(Puppet.class)
                .agent("wait=10m,join=" + lab.loopbackHost().address())
                .start();
        jvm.awaitLine("waiting up to 600 s: cannot reach the cluster");

        assertThat(jvm.terminate()).isEqualTo(143);
        assertThat(jvm.output()).doesNotContain("error", "Exception");
    }

    private void assertFails(int status, String options, String... message) {
        Child jvm = lab.loopbackHost()
                .java(Puppet.class)
                .agent(options + ",wait=1s")
                .start();

        assertThat(jvm.awaitExit()).as(jvm.output()).isEqualTo(status);
        assertThat(jvm.output().lines().filter(line -> !line.startsWith("dunlin: waiting up to")))
                .singleElement()
                .asString()
                .startsWith("dunlin: error: ")
                .contains(message)
                .doesNotContain(KEY);
    }
}
