package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class ServiceAndControlTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void replicasOnOneHostShareAServiceAndCanBeQueried() {
        Host host = lab.loopbackHost();
        String common = ",service=web,network=backend,join=" + host.address();
        Child one = host.java(Puppet.class, "listen").agent("name=one" + common).start();
        one.awaitLine("ready");
        Child two = host.java(Puppet.class).agent("name=two" + common).start();
        two.awaitLine("ready");

        for (int i = 0; i < 4; i++) {
            two.send("call web");
            assertThat(two.awaitValue("call web -> "))
                    .as("a replica that does not listen yet gets no connections")
                    .isEqualTo("one");
        }
        two.send("listen");
        one.send("await-two web");
        assertThat(one.awaitValue("await-two web -> ")).isEqualTo("[one, two]");

        assertThat(host.overlayNode("endpoint", "ls", "--node", "two").run()).contains("two", "web", "agent");
        Child refused = host.overlayNode("swarm", "init", "--node", "two").start();
        assertThat(refused.awaitExit()).isNotZero();
        assertThat(refused.output()).contains("is the agent of a running program");

        one.kill();
        two.send("await-unknown one");
        two.awaitLine("await-unknown one -> unknown");
        two.send("call web");
        assertThat(two.awaitValue("call web -> ")).isEqualTo("two");
        assertThat(host.overlayNode("status").start().awaitLine("node two")).contains(host.address());
    }

    @Test
    void aPortIsForwardedThroughTheAgentWhileTheClientIsSilent() throws IOException {
        Host host = lab.loopbackHost();
        host.java(Puppet.class, "listen").agent("name=web").start().awaitLine("ready");
        host.overlayNode("forward", host.address() + ":7001", "web:7000")
                .start()
                .awaitLine("forwards to web:7000");

        // The reply must overtake a read that is already blocked. Several connections make that order certain enough.
        for (int i = 0; i < 10; i++) {
            try (var client = new Socket(host.address(), 7001)) {
                client.setSoTimeout((int) Child.TIMEOUT.toMillis());
                assertThat(client.getInputStream().readNBytes(3)).asString().isEqualTo("web");
            }
        }
    }

    @Test
    void aConfigurationFileDefinesTheNodeAndTheEndpoint() {
        Host host = lab.loopbackHost();
        Path file = host.write("node.yaml", """
                node: host1
                dataPath: {address: %s}
                gossip: {}
                networks:
                  - name: backend
                    subnets: [10.231.8.0/24]
                    endpoints: [{name: db.1, addresses: [10.231.8.9], service: db}]
                    services: [{name: db, ports: ["7000"]}]
                """.formatted(host.address()));
        Child db = host.java(Puppet.class, "isolation", "listen")
                .agentVerbatim("config=" + file)
                .start();
        assertThat(db.awaitValue("ready as ")).isEqualTo("10.231.8.9");
        assertThat(db.output()).contains("logging=OwnLogManager").doesNotContain("warning");

        assertThat(lab.loopbackHost()
                        .java(Puppet.class, "call db", "return")
                        .agent("join=" + host.address())
                        .run())
                .contains("call db -> db.1");
        assertThat(host.overlayNode("service", "ls").run()).contains("backend/db", "7000/tcp", "1 of 1");
    }

    @Test
    void aJvmJoinsASwarmAndResumesWithoutTheToken() {
        Host manager = lab.loopbackHost();
        manager.overlayNode("run", "--name", "manager", "--state", "state")
                .start()
                .awaitLine("no node runs here yet");
        String init = manager.overlayNode(
                        "swarm", "init", "--advertise-addr", manager.address(), "--listen-addr", manager.address())
                .run();
        manager.overlayNode("network", "create", "--attachable", "--opt", "encrypted", "backend")
                .run();
        manager.overlayNode("service", "create", "--network", "backend", "www").run();
        Host host = lab.loopbackHost();
        String join = ",join=" + manager.address() + ",token-file=" + host.write("token", init);

        Child web = host.java(Puppet.class, "isolation", "listen")
                .agent("name=web,service=www,network=backend,state=web" + join)
                .start();
        String address = web.awaitValue("ready as ");
        assertThat(web.output())
                .contains("on encrypted network backend", "of swarm", "logging=OwnLogManager")
                .doesNotContain("warning");
        Child client = host.java(Puppet.class, "call web", "call www")
                .agent("name=client,network=backend,state=client" + join)
                .start();
        assertThat(client.awaitValue("call web -> ")).isEqualTo("web");
        assertThat(client.awaitValue("call www -> ")).isEqualTo("web");
        assertThat(host.overlayNode("status", "--node", "web").run()).contains("manager", "client", "backend/www");

        web.kill();
        web = host.java(Puppet.class, "listen")
                .agent("name=web,network=backend,state=web")
                .start();
        assertThat(web.awaitValue("ready as ")).isEqualTo(address);
        client.send("await web");
        assertThat(client.awaitValue("await web -> ")).isEqualTo("[web]");

        Child guest = host.java(Puppet.class, "call web")
                .agent("name=guest,network=backend,encrypted" + join)
                .start();
        assertThat(guest.awaitValue("call web -> ")).isEqualTo("web");
        assertThat(guest.output()).contains("temporary node guest of swarm");
        assertThat(manager.overlayNode("node", "ls", "--node", "manager").run()).containsPattern("guest .* temporary");
        guest.terminate();
        assertThat(manager.overlayNode("node", "ls", "--node", "manager").run()).doesNotContain("guest");
    }
}
