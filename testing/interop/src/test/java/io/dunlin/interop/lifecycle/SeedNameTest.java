package io.dunlin.interop.lifecycle;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.Program;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests JVMs that join one name with all their addresses. {@code -Ddunlin.rounds=30} repeats the simultaneous start. */
@Tag("slow")
class SeedNameTest {
    @RegisterExtension
    final Lab lab = new Lab();

    static IntStream rounds() {
        return IntStream.rangeClosed(1, Integer.getInteger("dunlin.rounds", 1));
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void fiveJvmsThatStartAtOnceFormOneCluster(int round) {
        List<Host> hosts = hosts(5);
        List<Child> jvms = IntStream.range(0, hosts.size())
                .mapToObj(number -> jvm(hosts, number, "seeds.test", "").start())
                .toList();
        jvms.forEach(jvm -> jvm.awaitLine("ready as "));

        for (Child jvm : jvms) {
            for (int number = 0; number < jvms.size(); number++) {
                String name = "jvm" + number;
                jvm.send("await " + name);
                assertThat(jvm.awaitValue("await " + name + " -> "))
                        .as("round %d", round)
                        .isEqualTo("[" + name + "]");
            }
        }
    }

    @Test
    void aJvmStartsWhileAMemberIsPausedAndItsFirstCallToThatMemberSucceeds() {
        List<Host> hosts = hosts(3);
        patientSeed(hosts.get(2)).start().awaitLine("ready as ");
        Child paused = jvm(hosts, 0, "seeds.test", ",service=db,allow-from=api").start();
        paused.awaitLine("ready as ");

        signal("STOP", paused);
        Child late = jvm(hosts, 1, "seeds.test", ",service=api").start();
        late.send("call jvm0");
        late.awaitLine("ready as ");
        signal("CONT", paused);

        assertThat(late.awaitValue("call jvm0 -> ")).isEqualTo("jvm0");
    }

    @Test
    void aJvmWithAWaitOutlastsANameThatStillLeadsToAnotherCluster() {
        List<Host> hosts = hosts(3);
        Host other = hosts.get(0);
        Host late = hosts.get(2);
        Child stranger = other.java(Puppet.class, "listen-everywhere")
                .agent("name=stranger,key-file=" + other.write("key", StartFailureTest.KEY.replace('M', 'N')))
                .start();
        Child member = jvm(List.of(hosts.get(1)), 0, "seeds.test", "").start();
        stranger.awaitLine("ready as ");
        member.awaitLine("ready as ");

        Child jvm = jvm(List.of(other, late), 1, "seeds.test", ",wait=10m").start();
        jvm.awaitLine("warning: waiting up to 600 s: the node at seeds.test:7946 rejects this JVM");
        late.write("hosts", hosts.get(1).address() + " seeds.test\n");

        jvm.send("call jvm0");
        assertThat(jvm.awaitValue("call jvm0 -> ")).isEqualTo("jvm0");
    }

    @Test
    void aMisspelledNameIsAnError() {
        Child jvm = jvm(hosts(1), 0, "sedes.test", ",wait=0").start();

        assertThat(jvm.awaitExit()).isEqualTo(1);
        assertThat(jvm.output()).contains("sedes.test:7946 (unknown host)");
    }

    private List<Host> hosts(int count) {
        return Stream.generate(lab::loopbackHost).limit(count).toList();
    }

    /** Prepares a JVM whose resolver lists the host's own address first, as glibc does. */
    private static Jvm jvm(List<Host> hosts, int number, String join, String options) {
        Host host = hosts.get(number);
        String records = Stream.concat(Stream.of(host), hosts.stream())
                .distinct()
                .map(each -> each.address() + " seeds.test\n")
                .collect(joining());
        return host.java(Puppet.class, "listen-everywhere")
                .options("-Djdk.net.hosts.file=" + host.write("hosts", records))
                .agent("name=jvm" + number + ",join=" + join + ",encrypted,listen=overlay,key-file="
                        + host.write("key", StartFailureTest.KEY) + options);
    }

    /**
     * Prepares a seed with slow failure detection. A JVM does not learn of a member that has already been declared failed
     * (docs/internals/timeouts.md), which by default can happen before a busy machine has started that JVM.
     */
    private static Jvm patientSeed(Host host) {
        host.write("key", StartFailureTest.KEY);
        host.write("node.yaml", """
                dataPath: {address: %s}
                gossip: {keyFile: key, profile: wan}
                networks: [{name: overlay, encrypted: true}]
                """.formatted(host.address()));
        return host.java(Puppet.class, "listen-everywhere").agentVerbatim("name=seed,config=node.yaml");
    }

    private static void signal(String name, Child child) {
        Program.run(Child.TIMEOUT, List.of("sh", "-c", "kill -" + name + " " + child.pid()))
                .orFail();
    }
}
