package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the agent's options for access rules and labels. */
@Tag("slow")
class AgentAccessTest {
    @RegisterExtension
    final Lab lab = new Lab();

    private static String call(Child caller, String target) {
        caller.send("call " + target);
        return caller.awaitValue("call " + target + " -> ");
    }

    @Test
    void aReplicaEnforcesItsOwnRulesOrElseThoseOfItsService(@TempDir Path state) {
        Host host = lab.loopbackHost();
        String common = ",network=backend,join=" + host.address();
        Child first = host.java(Puppet.class, "listen")
                .agent("name=first,service=db,allow-from=api:7000,allow-from=label=team=ops" + common)
                .start();
        first.awaitLine("ready");
        Child second = host.java(Puppet.class, "listen")
                .agent("name=second,service=db,label=team=ops,state=" + state + common)
                .start();
        second.awaitLine("ready");
        Child api =
                host.java(Puppet.class).agent("name=api1,service=api" + common).start();
        api.awaitLine("ready");

        assertThat(call(api, "first")).as("allowed by its service").isEqualTo("first");
        assertThat(call(second, "first")).as("allowed by its label").isEqualTo("first");
        assertThat(call(first, "second")).as("a replica without rules").isEqualTo("second");

        host.overlayNode("service", "update", "db", "--allow-from", "batch", "--node", "second")
                .run();
        assertThat(call(api, "second")).contains("ConnectException");
        assertThat(call(api, "first")).as("a replica with its own rules").isEqualTo("first");
        assertThat(host.overlayNode("endpoint", "ls", "--json", "--node", "second")
                        .run())
                .containsPattern("\"team\" ?: ?\"ops\"");
    }
}
