package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class RestartTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void theFirstJvmCanComeBackWithoutJoinOrLeaveForGood() {
        Host a = lab.loopbackHost();
        Host b = lab.loopbackHost();
        String common = "network=backend,encrypted,key-file=" + a.write("key", StartFailureTest.KEY);
        Jvm first = a.java(Puppet.class, "listen").agent("name=first," + common);
        Child running = first.start();
        String address = running.awaitValue("ready as ");
        Child second = b.java(Puppet.class, "listen", "call first")
                .agent("name=second,join=" + a.address() + "," + common)
                .start();
        assertThat(second.awaitValue("call first -> ")).isEqualTo("first");

        running.kill();
        running = first.start();
        assertThat(running.awaitValue("ready as ")).isEqualTo(address);
        assertReaches(second, "first");
        assertReaches(running, "second");

        running.terminate();
        Child late = lab.loopbackHost()
                .java(Puppet.class, "call second", "listen", "call late-service")
                .agent("name=late,service=late-service,join=" + b.address() + "," + common)
                .start();
        assertThat(late.awaitValue("call second -> ")).isEqualTo("second");
        assertThat(late.awaitValue("call late-service -> ")).isEqualTo("late");

        running = first.start();
        assertReaches(running, "late");
        assertReaches(late, "first");
    }

    @Test
    void jvmsThatJoinARestartedFirstJvmGetUnusedAddresses() throws IOException, InterruptedException {
        Host a = lab.loopbackHost();
        Jvm first = a.java(Puppet.class, "listen").agent("name=first");
        Child running = first.start();
        String firstAddress = running.awaitValue("ready as ");
        Child second = join(a, "second");
        String secondAddress = second.awaitValue("ready as ");

        // A suspended peer cannot find the restarted JVM, which therefore is still alone when the next one joins.
        signal("STOP", second);
        running.kill();
        running = first.start();
        assertThat(running.awaitValue("ready as ")).isEqualTo(firstAddress);
        Child early = join(a, "early");
        String earlyAddress = early.awaitValue("ready as ");
        signal("CONT", second);
        assertThat(earlyAddress).isNotIn(firstAddress, secondAddress);
        assertReaches(running, "second", "overlay");

        Child late = join(a, "late");
        assertThat(late.awaitValue("ready as ")).isNotIn(firstAddress, secondAddress, earlyAddress);
        assertReaches(late, "first", "overlay");
        assertReaches(late, "second", "overlay");
        for (Child each : List.of(running, second, early, late)) {
            assertThat(each.output()).doesNotContain("claimed by both", "is allocated to");
        }
    }

    private Child join(Host seed, String name) {
        return lab.loopbackHost()
                .java(Puppet.class, "listen")
                .agent("name=" + name + ",join=" + seed.address())
                .start();
    }

    private static void signal(String name, Child child) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + child.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void membersWithTheSameOptionsStartTogetherAndSurviveAKill() {
        Host a = lab.loopbackHost();
        Host b = lab.loopbackHost();
        String common = ",network=backend,encrypted,key-file=" + a.write("key", StartFailureTest.KEY) + ",join="
                + a.address() + ",join=" + b.address();
        List<Jvm> members = List.of(
                a.java(Puppet.class, "listen").agent("name=m0" + common),
                b.java(Puppet.class, "listen").agent("name=m1" + common),
                b.java(Puppet.class, "listen").agent("name=m2" + common));
        Child[] running = members.stream().map(Jvm::start).toArray(Child[]::new);
        assertThat(List.of(running).stream().map(member -> member.awaitValue("ready as ")))
                .doesNotHaveDuplicates();

        for (int victim = 0; victim < running.length; victim++) {
            int other = (victim + 1) % running.length;
            running[victim].kill();
            running[victim] = members.get(victim).start();
            running[victim].send("call m" + other);
            assertThat(running[victim].awaitValue("call m" + other + " -> ")).isEqualTo("m" + other);
            assertReaches(running[other], "m" + victim);
        }
    }

    private static void assertReaches(Child from, String name) {
        assertReaches(from, name, "backend");
    }

    /** The qualified name keeps the host's DNS out of the test while the peer is unknown. */
    private static void assertReaches(Child from, String name, String network) {
        String command = "await " + name + "." + network;
        from.send(command);
        assertThat(from.awaitValue(command + " -> ")).isEqualTo("[" + name + "]");
    }
}
