package io.dunlin.compatibility.recorded;

import io.dunlin.lb.FlowTimeouts;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.NetworkAttachment;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Generates service definitions and changes to them. Some are invalid. */
record RandomDefinitions(Choices choose) {
    /** The name of the program, and of the image, whose tasks fail. */
    static final String BROKEN = "broken";

    /** The name of the program, and of the image, whose tasks exit with code 0. */
    static final String BRIEF = "brief";

    ServiceDefinition create(String name) {
        ServiceDefinition service =
                ServiceDefinition.of(ServiceSpec.named(name).port(80)).network(choose.of("front", "back", "ingress"));
        if (!choose.oneIn(8)) {
            service = service.tasks(TaskSpec.of(choose.of("program", "image"), command()))
                    .replicas(mode());
        }
        for (int i = choose.below(4); i > 0; i--) {
            service = change(service);
        }
        return service;
    }

    ServiceDefinition change(ServiceDefinition service) {
        if (service.tasks().isEmpty() && !choose.oneIn(10)) {
            return changeOutsideTasks(service);
        }
        TaskSpec tasks = service.tasks().orElse(TaskSpec.program("new"));
        return switch (choose.below(8)) {
            case 0, 1 -> changeOutsideTasks(service);
            case 2 -> service.tasks(change(tasks));
            case 3 -> deploy(service.tasks(tasks));
            case 4 ->
                tasks.kind().equals("image") || choose.oneIn(4)
                        ? service.registryCredentials(new RegistryCredentials(
                                choose.of("a.example", "b.example"), "user", choose.of("one", "two"), ""))
                        : service;
            default -> service.replicas(change(service.replicas()));
        };
    }

    /** Changes the command, which starts a rolling update. */
    ServiceDefinition deploy(ServiceDefinition service) {
        return service.tasks()
                .map(tasks -> service.tasks(tasks.command(List.of(command()))))
                .orElse(service);
    }

    private String[] command() {
        return new String[] {choose.of("good", "good", "good", BROKEN, BROKEN, BRIEF), "v" + choose.below(100)};
    }

    private ServiceDefinition changeOutsideTasks(ServiceDefinition service) {
        ServiceSpec plain = ServiceSpec.named(service.spec().name()).port(80);
        return switch (choose.below(9)) {
            case 0 ->
                service.spec(
                        choose.of(plain, plain.dnsRoundRobin(), plain.port(443).preferLocal()));
            case 1 -> service.spec(plain.timeouts(FlowTimeouts.DEFAULT.udp(Duration.ofSeconds(1 + choose.below(2)))));
            case 2, 3 ->
                service.published(PublishedPort.parse(choose.of(
                        "80",
                        "8000:80",
                        "127.0.0.1:8001:80",
                        "published=8002,target=80,mode=host",
                        "published=8003,target=80,snat=true")));
            case 4 -> service.label(choose.of("team", "tier", "io.dunlin.allow-from"), choose.of("a", "b"));
            case 5 -> service.annotations(Map.of(choose.of("note", "docker.unchanged-updates"), choose.of("1", "2")));
            case 6, 7 -> {
                AccessPolicy rules = AccessPolicy.allowFrom("10.0.0.0/8", "192.168.0.0/16");
                yield service.policy(choose.of(rules, rules.audit(), AccessPolicy.OPEN));
            }
            default -> service.published(List.of()).labels(Map.of()).annotations(Map.of());
        };
    }

    private TaskSpec change(TaskSpec tasks) {
        return switch (choose.below(12)) {
            case 0 -> tasks.again();
            case 1 -> tasks.environment("LEVEL", choose.of("info", "debug"));
            case 2 -> tasks.directory(choose.of("/srv", "srv")).user("nobody");
            case 3 -> tasks.cpus(choose.of(0.0, 0.5, 1e6)).memory(choose.of(0L, 1L << 26));
            case 4 -> tasks.stop("INT", Duration.ofSeconds(choose.below(3)));
            case 5, 6 -> tasks.restart(choose.of(TaskSpec.Restart.values()));
            case 7 -> choose.oneIn(2) ? tasks.secret(TaskSecret.named("password")) : tasks.noSecret("password");
            case 8 -> tasks.set(TaskOption.NETWORK, NetworkAttachment.of(choose.of("front", "back", "lost"), "alias"));
            case 9 ->
                tasks.unset(TaskOption.NETWORK)
                        .set(TaskOption.NETWORK, NetworkAttachment.of("ingress"))
                        .set(TaskOption.ISOLATED, true);
            case 10 -> tasks.set(TaskOption.MOUNT, TaskMount.volume(choose.of("data", "pool/data"), "/data"));
            default ->
                tasks.set(TaskOption.RESTART_DELAY, Duration.ofSeconds(choose.of(1, 20)))
                        .set(TaskOption.RESTART_WINDOW, Duration.ofSeconds(10))
                        .set(TaskOption.RESTART_MAX_ATTEMPTS, 2);
        };
    }

    private Replicas mode() {
        Replicas replicas = switch (choose.below(8)) {
            case 0 -> Replicas.onEveryNode();
            case 1 -> Replicas.job(3).maxConcurrent(choose.below(3));
            case 2 -> choose.of(Replicas.globalJob(), Replicas.job(2).maxConcurrent(1));
            default -> Replicas.of(1 + choose.below(4));
        };
        return choose.oneIn(2) ? replicas : replicas.update(policy());
    }

    private Replicas change(Replicas replicas) {
        return switch (choose.below(12)) {
            case 0 -> mode();
            case 1 -> replicas.count(choose.of(0, 2, 5, 10_001));
            case 2, 3 ->
                replicas.constraint(choose.of(
                        "Node.Role == worker", "node.labels.zone==a", "node.platform.os==linux", "node.later==1"));
            case 4 -> replicas.spread(choose.of("NODE.labels.zone", "engine.labels.zone", "zone"));
            case 5 -> replicas.reserve(choose.of(0.0, 0.0004, 0.3335, 1.5, 1e6), choose.of(0L, 1L << 28, 1L << 29));
            case 6 -> replicas.mostOnNode(choose.below(3));
            case 7, 8 -> replicas.update(policy());
            case 9 -> replicas.update(replicas.update().delay(choose.of(Duration.ofNanos(1), Duration.ofDays(366))));
            default -> replicas.rollback(policy());
        };
    }

    private UpdatePolicy policy() {
        return UpdatePolicy.DEFAULT
                .parallelism(choose.below(3))
                .delay(Duration.ofSeconds(choose.of(0, 0, 2)))
                .monitor(Duration.ofSeconds(choose.of(5, 5, 1)))
                .maxFailureRatio(choose.of(0.0, 0.0, 0.5))
                .startFirst(choose.oneIn(3))
                .failureAction(choose.of(UpdatePolicy.FailureAction.values()));
    }
}
