package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class ExitTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void dataOfOpenSocketsArrivesHoweverTheJvmExits() {
        Host first = lab.loopbackHost();
        Child web = first.java(Puppet.class, "listen")
                .agent("name=web,network=backend")
                .start();
        web.awaitLine("ready");
        Host second = lab.loopbackHost();
        String options = "name=client,join=" + first.address();

        String returned =
                second.java(Puppet.class, "upload web", "return").agent(options).run();
        assertThat(web.awaitValue("received ")).isEqualTo("2000000");

        Child exited = second.java(Puppet.class, "read-forever client", "upload web.backend", "exit")
                .agent(options)
                .start();
        assertThat(exited.awaitExit()).isEqualTo(3);
        assertThat(exited.output()).contains("-> reading").doesNotContain("woke up");
        assertThat(web.awaitValue("received ")).isEqualTo("2000000");

        web.send("stall-once");
        web.awaitLine("armed");
        second.java(Puppet.class, "upload-little web", "return").agent(options).run();
        assertThat(web.awaitValue("received ")).as("a reader that pauses").isEqualTo("200000");

        web.send("stall-once");
        web.awaitLine("armed");
        assertThat(second.java(Puppet.class, "upload-little web", "return")
                        .agent(options + ",wait=1s")
                        .run())
                .contains("the peer read nothing for 1 s (the option wait sets the limit)")
                .doesNotContain("drain timeout");
        web.awaitLine("received ");

        Child terminated =
                second.java(Puppet.class, "upload-on-exit web").agent(options).start();
        String address = terminated.awaitValue("ready as ");
        assertThat(returned).as("a name keeps its address").contains("client is " + address + " ");
        web.send("reverse " + address);
        assertThat(web.awaitValue("reverse " + address + " -> ")).isEqualTo("client");
        assertThat(terminated.terminate()).isEqualTo(143);
        assertThat(terminated.output()).doesNotContain("Exception", "warning");
        assertThat(web.awaitValue("received ")).isEqualTo("2000000");

        web.send("await-unknown client.backend");
        web.awaitLine("await-unknown client.backend -> unknown");
        assertThat(first.overlayNode("status")
                        .environment("JAVA_TOOL_OPTIONS", "-javaagent:" + Jvm.AGENT_JAR + "=not-for-this-command")
                        .run())
                .as("the client has left, not failed")
                .contains("everything is up", "no known peers");
    }
}
