package io.dunlin.swarm.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which host names the managers grant to tasks. */
class GrantedHostnamesTest {
    private static final TaskSpec PLAIN = TaskSpec.image("postgres");

    private MemoryClusterMember manager;

    @BeforeEach
    void aServiceAndTwoNetworks() throws IOException {
        manager = new MemoryManagers(Host.of(Clock.systemUTC(), new SecureRandom()), IpamConfig.defaults(), 4789)
                .join("manager", new InetSocketAddress("198.18.0.1", 2377), Role.MANAGER);
        for (Command command : List.of(
                new Command.CreateNetwork(NetworkEntry.of("i", "ingress").ingress()),
                new Command.CreateNetwork(NetworkEntry.of("b", "back")),
                new Command.CreateService(ServiceEntry.of("s", "b", "db")))) {
            assertThat(manager.change(command)).isEqualTo(Outcome.DONE);
        }
    }

    private Optional<String> hostname(TaskSpec spec, String network) throws IOException {
        var task = TaskEntry.of(
                "t", "s", 2, manager.node(), TaskCodec.of(spec, Replicas.of(2)).run());
        return manager.requireManager().read(state -> new GrantedHostnames().of(state, task, network));
    }

    @Test
    void templatesAreExpandedUnlessTheyFail() throws IOException {
        TaskSpec spec = PLAIN.set(TaskOption.TEMPLATES, true);
        assertThat(hostname(spec.set(TaskOption.HOSTNAME, "{{.Service.Name}}-{{.Task.Slot}}"), "b"))
                .contains("db-2");
        assertThat(hostname(spec.set(TaskOption.HOSTNAME, "{{.Service.Labels.missing}}"), "b"))
                .isEmpty();
    }

    @Test
    void localhostIsNotGranted() throws IOException {
        assertThat(hostname(PLAIN.set(TaskOption.HOSTNAME, "LocalHost"), "b")).isEmpty();
    }

    @Test
    void aWorkerCannotChooseANameThroughItsDescription() throws IOException {
        for (String template : List.of("a{{.Node.Hostname}}", "a{{ .Node.Platform.OS }}")) {
            TaskSpec spec = PLAIN.set(TaskOption.TEMPLATES, true).set(TaskOption.HOSTNAME, template);
            assertThat(hostname(spec, "b")).isEmpty();
        }
    }

    @Test
    void aTaskHasNoHostnameInTheIngressNetwork() throws IOException {
        TaskSpec spec = PLAIN.set(TaskOption.HOSTNAME, "mail.example.com");
        assertThat(hostname(spec, "i")).isEmpty();
        assertThat(hostname(spec, "b")).contains("mail.example.com");
    }
}
