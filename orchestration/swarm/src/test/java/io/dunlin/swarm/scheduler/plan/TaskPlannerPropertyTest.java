package io.dunlin.swarm.scheduler.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.service.DesiredTasks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Checks that the scheduler converges after random histories in which nodes join, fail, drain and return, and services
 * are scaled and updated.
 */
class TaskPlannerPropertyTest {
    private static final int STEPS = 25;

    private TaskSwarm swarm = new TaskSwarm();
    private final Map<String, DesiredTasks> services = new HashMap<>();

    private void change(Random random, int step) {
        List<String> workers = swarm.state.nodes().stream()
                .map(NodeEntry::id)
                .filter(id -> !id.equals("m1"))
                .toList();
        String node = workers.isEmpty() ? "" : workers.get(random.nextInt(workers.size()));
        switch (random.nextInt(8)) {
            case 0 -> swarm.add("n" + step, "z" + random.nextInt(3));
            case 1 -> swarm.lost.add(node);
            case 2 -> swarm.lost.clear();
            case 3 -> {
                if (!node.isEmpty()) {
                    var all = Availability.values();
                    swarm.set(node, all[random.nextInt(all.length)], "z1");
                }
            }
            case 4 -> {
                if (!node.isEmpty()) {
                    swarm.remove(node);
                    swarm.lost.remove(node);
                }
            }
            default -> change("s" + random.nextInt(3), random);
        }
    }

    private void change(String service, Random random) {
        DesiredTasks before = services.get(service);
        boolean isOnEveryNode = before == null ? random.nextInt(4) == 0 : before.isGlobal();
        String run = "v" + random.nextInt(3);
        Replicas replicas = isOnEveryNode ? Replicas.onEveryNode() : Replicas.of(random.nextInt(10));
        UpdatePolicy policy =
                UpdatePolicy.DEFAULT.parallelism(random.nextInt(3)).startFirst(random.nextBoolean());
        DesiredTasks tasks = TaskSwarm.desired(run, replicas.update(policy));
        services.put(service, tasks);
        if (before == null) {
            swarm.create(service, tasks);
        } else {
            swarm.update(service, tasks);
        }
    }

    private List<String> open() {
        return swarm.state.nodes().stream()
                .filter(node -> swarm.state.capacities().containsKey(node.id()))
                .filter(node -> !swarm.lost.contains(node.id()) && node.availability() == Availability.ACTIVE)
                .map(NodeEntry::id)
                .toList();
    }

    @Tag("slow")
    @Property(tries = 300)
    void convergesToTheDesiredState(@ForAll long seed) {
        swarm = new TaskSwarm();
        services.clear();
        for (int i = 0; i < 4; i++) {
            swarm.add("first" + i, "z" + i % 3);
        }
        var random = new Random(seed);
        for (int i = 0; i < STEPS; i++) {
            change(random, i);
            for (int hurry = random.nextInt(3); hurry > 0; hurry--) { // the next change may arrive before convergence
                swarm.step();
                swarm.work();
            }
            if (random.nextBoolean()) {
                swarm.settle();
                services.forEach(this::check);
                assertThat(swarm.step().isEmpty())
                        .as("a stable swarm moves nothing")
                        .isTrue();
            }
        }
    }

    private void check(String service, DesiredTasks wanted) {
        List<TaskEntry> running = swarm.running(service);
        List<String> open = open();
        if (wanted.isGlobal()) {
            assertThat(running.stream().map(TaskEntry::node))
                    .doesNotHaveDuplicates()
                    .containsAll(open);
        } else if (!open.isEmpty()) {
            assertThat(running).hasSize(wanted.replicas().count());
            assertThat(running.stream().map(TaskEntry::slot)).doesNotHaveDuplicates();
        }
        if (!open.isEmpty()) {
            assertThat(running)
                    .allMatch(task ->
                            task.run().equals(wanted.run()) || wanted.isGlobal() && !open.contains(task.node()));
        }
    }

    @Property(tries = 100)
    void freshTasksAreSpreadEvenly(@ForAll long seed) {
        swarm = new TaskSwarm();
        var random = new Random(seed);
        int nodes = 1 + random.nextInt(9);
        int replicas = random.nextInt(40);
        for (int i = 0; i < nodes; i++) {
            swarm.add("n" + i, "z");
        }
        swarm.create("web", TaskSwarm.desired("v1", Replicas.of(replicas)));
        swarm.settle();
        Map<String, Long> counts =
                swarm.running("web").stream().collect(Collectors.groupingBy(TaskEntry::node, Collectors.counting()));
        int least = replicas / nodes;
        assertThat(counts.values()).allMatch(count -> count == least || count == least + 1);
        assertThat(counts.values().stream().mapToLong(each -> each).sum()).isEqualTo(replicas);
    }
}
