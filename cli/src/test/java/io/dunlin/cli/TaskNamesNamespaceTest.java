package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that containers and programs on two hosts resolve each other by host name, and by Docker's name of a task. */
@Tag("slow")
class TaskNamesNamespaceTest {
    private static final Pattern ADDRESS = Pattern.compile("Name:.*\\nAddress: (10\\.[0-9.]+)");

    private final List<DockerHost> hosts = new ArrayList<>();

    @Test
    void everyNodeResolvesTheNamesOfAllTasks(@TempDir Path directory) throws IOException {
        Optional<String> obstacle = DockerHost.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500);
                var manager = new DockerHost(lab, directory, 1);
                var worker = new DockerHost(lab, directory, 2)) {
            hosts.addAll(List.of(manager, worker));
            for (DockerHost host : hosts) {
                host.startDaemon();
                host.importBusybox();
                host.startSwarmNode("waits: no node runs here yet");
            }
            manager.overlay("swarm", "init", "--advertise-addr", manager.address());
            Path token = Files.writeString(
                    directory.resolve("token"), manager.overlay("swarm", "join-token", "--quiet", "worker"));
            worker.overlay("swarm", "join", "--token-file", token.toString(), manager.address());
            manager.overlay("network", "create", "--internal", "--subnet=10.7.0.0/24", "back");
            create("--name=box --mode=global --hostname=shared busybox sleep 1000");
            create("--name=db --replicas=2 --templates --hostname={{.Service.Name}}-{{.Task.Slot}} -- sleep 1000");
            create("--name=thief --hostname=db busybox sleep 1000");

            for (TasksReply.Task task : tasks("db")) {
                Set<String> own = addressOf(task);
                awaitEverywhere("db-" + task.slot(), own);
                awaitEverywhere("db-" + task.slot() + ".back", own);
                awaitEverywhere("db." + task.slot() + "." + task.id(), own);
            }
            for (TasksReply.Task task : tasks("box")) {
                awaitEverywhere("box." + nodeId(task.node()) + "." + task.id(), addressOf(task));
            }
            await(this::logTails, () -> resolve(manager, "tasks.box").size() == 2);
            awaitEverywhere("shared", resolve(manager, "tasks.box"));

            TasksReply.Task thief = tasks("thief").getFirst();
            awaitEverywhere("thief.1." + thief.id(), addressOf(thief));
            Set<String> vip = resolve(manager, "db");
            assertThat(vip).hasSize(1).isNotEqualTo(addressOf(thief));
            awaitEverywhere("db", vip);

            Set<String> first = resolve(manager, "db-1");
            worker.killNode();
            worker.startSwarmNode("is ready");
            awaitEverywhere("db-1", first);

            manager.overlay("service", "rm", "db");
            awaitEverywhere("db-1", Set.of());
            awaitEverywhere("db", addressOf(thief));
        }
    }

    private void create(String arguments) {
        hosts.getFirst()
                .overlay(("service create -d --network=back --stop-grace-period=1s " + arguments).split(" ", -1));
    }

    private List<TasksReply.Task> tasks(String service) throws IOException {
        String json = hosts.getFirst().overlay("service", "ps", "--json", service);
        List<TasksReply.Task> tasks =
                ReplyJson.MAPPER.readValue(json, TasksReply.class).tasks();
        assertThat(tasks).isNotEmpty();
        return tasks;
    }

    private String nodeId(String name) {
        return hosts.getFirst()
                .overlay("node", "ls")
                .lines()
                .filter(line -> line.contains(" " + name + " "))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .findFirst()
                .orElseThrow();
    }

    /** Resolves the name of the task's endpoint. */
    private Set<String> addressOf(TasksReply.Task task) {
        String name = task.service()
                + (task.slot() == 0 ? "." : "." + task.slot() + ".")
                + task.id().substring(0, 6);
        await(this::logTails, () -> resolve(hosts.getFirst(), name).size() == 1);
        return resolve(hosts.getFirst(), name);
    }

    private void awaitEverywhere(String name, Set<String> addresses) {
        for (DockerHost host : hosts) {
            await(
                    () -> name + " is " + resolve(host, name) + " instead of " + addresses + logTails(),
                    () -> resolve(host, name).equals(addresses));
        }
    }

    /** Resolves a name in the host's container of the global service. */
    private static Set<String> resolve(DockerHost host, String name) {
        String container = host.docker("ps", "--quiet", "--filter=name=box");
        return ADDRESS.matcher(host.exec(container, "nslookup -type=a " + name + "."))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    private String logTails() {
        return hosts.stream().map(DockerHost::logTail).collect(Collectors.joining());
    }
}
