package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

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
    void theRulesOfOneReplicaGuardAllOfThem() {
        Host host = lab.loopbackHost();
        String common = ",network=backend,join=" + host.address();
        Child first = host.java(Puppet.class, "listen")
                .agent("name=first,service=db,allow-from=api:7000,allow-from=label=team=ops" + common)
                .start();
        first.awaitLine("ready");
        Child second = host.java(Puppet.class, "listen")
                .agent("name=second,service=db,label=team=ops" + common)
                .start();
        second.awaitLine("ready");
        Child api =
                host.java(Puppet.class).agent("name=api1,service=api" + common).start();
        api.awaitLine("ready");

        assertThat(call(api, "second")).as("allowed by its service").isEqualTo("second");
        assertThat(call(second, "first")).as("allowed by its label").isEqualTo("first");
        assertThat(call(first, "second")).contains("ConnectException");
        assertThat(host.overlayNode("service", "inspect", "db", "--node", "second")
                        .run())
                .contains("allow from: api:7000", "allow from: label=team=ops", "1 denied");
        assertThat(host.overlayNode("endpoint", "ls", "--json", "--node", "second")
                        .run())
                .containsPattern("\"team\" ?: ?\"ops\"");
    }
}
