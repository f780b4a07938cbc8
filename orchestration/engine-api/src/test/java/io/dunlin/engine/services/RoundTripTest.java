package io.dunlin.engine.services;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the translation loses nothing, for services that were created with the Java API. */
class RoundTripTest {
    /** The options that the Engine API sets on each new service, and has no field for. */
    private static final Set<TaskOption<?>> IMPLIED =
            Set.of(TaskOption.TEMPLATES, TaskOption.ISOLATED, TaskOption.ENGINE_API, TaskOption.NO_PORT_WAIT);

    /** Values of each option, as written on the command line. The first is not the default. */
    private static final Map<String, List<String>> VALUES = Map.ofEntries(
            values("health-cmd", "test -e /ready", "[\"/check\",\"--quick\"]"),
            values("health-interval", "1500ms", "0s"),
            values("health-timeout", "3s", "0s"),
            values("health-retries", "7", "0"),
            values("health-start-period", "1m", "0s"),
            values("health-start-interval", "2s", "0s"),
            values("no-healthcheck", "true"),
            values("restart-delay", "2s", "0s", "5s"),
            values("restart-max-attempts", "4", "0"),
            values("restart-window", "1h", "0s"),
            values("network", "name=front,alias=www,alias=shop", "back", "ingress"),
            values("hostname", "box-1"),
            values("host", "db:192.0.2.7", "db:2001:db8::7"),
            values("dns", "192.0.2.53", "192.0.2.1"),
            values("dns-search", "example.com", "a.example"),
            values("dns-option", "ndots:2", "rotate"),
            values(
                    "mount",
                    "source=data,target=/data,volume-nocopy,volume-driver=nfs,volume-label=a=b,\"volume-opt=o=a,b\"",
                    "type=tmpfs,target=/tmp,tmpfs-size=1M,tmpfs-mode=1777",
                    "type=tmpfs,target=/closed,tmpfs-mode=0",
                    "type=bind,source=/srv,target=/a,readonly,bind-propagation=rslave",
                    "type=volume,target=/anonymous"),
            values("config", "source=cf,target=site.conf,uid=1,gid=2,mode=0400", "cf"),
            values("read-only", "true"),
            values("entrypoint", "/bin/sh -c", ""),
            values("init", "true"),
            values("group", "video", "100"),
            values("tty", "true"),
            values("open-stdin", "true"),
            values("limit-pids", "100", "0"),
            values("oom-score-adj", "-500", "0"),
            values("no-new-privileges", "true"),
            values("cap-add", "NET_ADMIN", "CHOWN"),
            values("cap-drop", "ALL", "KILL"),
            values("ulimit", "nofile=1024:4096", "core=0", "memlock=-1"),
            values("sysctl", "net.core.somaxconn=1024", "net.a.b=c d"),
            values("container-label", "tier=web", "empty"),
            values("log-driver", "journald"),
            values("log-opt", "tag={{.Name}}", "max-size=1m"));

    private static Map.Entry<String, List<String>> values(String option, String... values) {
        return Map.entry(option, List.of(values));
    }

    private static <T> TaskSpec set(TaskSpec tasks, TaskOption<T> option, String text) {
        return tasks.set(option, option.parse(text));
    }

    @Test
    void everyTaskOptionHasAField() throws IOException {
        try (var services = new Services()) {
            for (TaskOption<?> option : TaskOption.all()) {
                if (IMPLIED.contains(option)) {
                    continue;
                }
                assertThat(VALUES)
                        .as("translate the new option, and list values for it")
                        .containsKey(option.name());
                TaskSpec tasks = set(
                        TaskSpec.image("box"),
                        option,
                        VALUES.getOrDefault(option.name(), List.of()).getFirst());
                services.swarm.createService(ServiceDefinition.of(ServiceSpec.named(option.name()))
                        .network("back")
                        .tasks(tasks));

                ServiceDefinition copy =
                        services.create(Services.with(services.shown(option.name()), "/Name", "'copy'"));

                assertThat(copy.tasks().orElseThrow().all(option))
                        .as(option.name())
                        .isEqualTo(tasks.all(option));
                services.swarm.removeService(null, "copy");
            }
        }
    }

    @Tag("slow")
    @Test
    void readingAndUpdatingAnyServiceChangesNothing() throws IOException {
        try (var services = new Services()) {
            for (int seed = 0; seed < 150; seed++) {
                ServiceDefinition before =
                        services.swarm.createService(service(new Random(seed))).definition();

                services.update("any");
                assertThat(services.definition("any"))
                        .as("seed " + seed)
                        .usingRecursiveComparison()
                        .isEqualTo(before);

                JsonNode withDefaults = services.shown("any?insertDefaults=true");
                services.send("any", withDefaults).expect(200);
                assertSameSettings(services.definition("any"), before, seed);

                services.send("any", asDockersCliSendsIt(withDefaults)).expect(200);
                assertSameSettings(services.definition("any"), before, seed);
                services.swarm.removeService(null, "any");
            }
        }
    }

    @Test
    void aServiceWithUnreadableSettingsIsShownButNotChanged() throws IOException, ReflectiveOperationException {
        try (var services = new Services()) {
            String id = services.swarm
                    .createService(ServiceDefinition.of(ServiceSpec.named("bad"))
                            .network("back")
                            .tasks(TaskSpec.image("box")))
                    .id();
            // No API stores such settings, so the test writes them as a later version would.
            Field field = services.swarm.getClass().getDeclaredField("member");
            field.setAccessible(true);
            ClusterStore store = ((ClusterMember) field.get(services.swarm)).requireManager();
            ServiceEntry entry = store.read(state -> state.service(id)).orElseThrow();
            var settings = new TreeMap<>(entry.settings());
            settings.put(ServiceKeys.RUN, "{\"command\":null}");
            store.change(new Command.UpdateService(id, entry.ports(), settings));

            assertThat(services.api.get("/services").expect(200).text()).contains("unknown:(unreadable)");
            assertThat(services.send("bad", services.shown("bad")).expect(400).message())
                    .contains("cannot be updated");
            assertThat(store.read(state -> state.service(id))
                            .orElseThrow()
                            .settings()
                            .get(ServiceKeys.RUN))
                    .isEqualTo(settings.get(ServiceKeys.RUN));
            services.api.delete("/services/bad").expect(200);
        }
    }

    @Test
    void aCopyOfAServiceHasTheSameSettings() throws IOException {
        try (var services = new Services()) {
            for (int seed = 0; seed < 60; seed++) {
                var random = new Random(seed);
                ServiceDefinition original = services.swarm
                        .createService(
                                service(random).tasks(TaskSpec.image("box")).replicas(replicas(random)))
                        .definition();
                JsonNode shown = services.shown("any");
                services.swarm.removeService(null, "any");

                services.post(shown).expect(201);

                ServiceDefinition copy = services.definition("any");
                assertThat(copy.spec())
                        .as("seed " + seed)
                        .usingRecursiveComparison()
                        .ignoringFields("vips")
                        .isEqualTo(original.spec());
                assertThat(copy.published()).as("seed " + seed).isEqualTo(original.published());
                assertThat(copy.replicas().constraints())
                        .isEqualTo(original.replicas().constraints());
                services.swarm.removeService(null, "any");
            }
        }
    }

    private static void assertSameSettings(ServiceDefinition actual, ServiceDefinition expected, int seed) {
        assertThat(actual.annotations(Map.of()))
                .as("seed " + seed)
                .usingRecursiveComparison()
                .isEqualTo(expected);
    }

    /** Makes the changes that "docker service update" makes without being asked. */
    private static JsonNode asDockersCliSendsIt(JsonNode spec) {
        ObjectNode sent = spec.deepCopy();
        ObjectNode container = sent.withObject("/TaskTemplate/ContainerSpec");
        if (!container.path("Image").asText().contains(":")) {
            container.put("Image", container.path("Image").asText() + ":latest");
        }
        for (String list : List.of("Mounts", "Ulimits", "Env", "Secrets", "Configs", "CapabilityAdd")) {
            List<JsonNode> elements = container.path(list).valueStream().toList();
            container.putArray(list).addAll(elements.reversed());
        }
        container.withObjectProperty("DNSConfig");
        sent.withObject("/TaskTemplate/Resources/Limits");
        sent.withObject("/TaskTemplate/Resources/Reservations");
        ObjectNode update = sent.withObjectProperty("UpdateConfig");
        update.put("MaxFailureRatio", update.path("MaxFailureRatio").floatValue());
        return sent;
    }

    @SafeVarargs
    private static <T> T some(Random random, T start, UnaryOperator<T>... changes) {
        T value = start;
        for (UnaryOperator<T> change : changes) {
            value = random.nextInt(3) == 0 ? change.apply(value) : value;
        }
        return value;
    }

    private static ServiceDefinition service(Random random) {
        boolean isDns = random.nextInt(5) == 0;
        ServiceSpec spec = some(
                random,
                isDns ? ServiceSpec.named("any").dnsRoundRobin() : ServiceSpec.named("any"),
                each -> each.port(ServicePort.parse("80:8080")).port(ServicePort.udp(53)),
                each -> each.strategy(Strategy.CLIENT_HASH),
                ServiceSpec::preferLocal,
                each -> each.health(some(
                        random,
                        HealthCheck.parse(random.nextBoolean() ? "tcp:80" : "udp:53"),
                        check -> check.interval(Duration.ofMillis(700)),
                        check -> check.timeout(Duration.ofMillis(50)),
                        check -> check.retries(9))));
        List<PublishedPort> ports = Stream.of(
                        "target=80,mode=host,snat=true",
                        "published=8081,target=80,mode=host",
                        "80",
                        "192.0.2.1:5353:53/udp",
                        "5000:5001/sctp",
                        "published=8080,target=80,proxy=v2,balancer=192.0.2.0/24,balancer=2001:db8::1")
                .filter(_ -> random.nextInt(3) == 0)
                .flatMap(text -> PublishedPort.parse(text).stream())
                .filter(port -> port.isOnHost() || !isDns)
                .toList();
        ServiceDefinition service = some(
                random,
                ServiceDefinition.of(spec).network("back").published(ports),
                each -> each.network("ingress"),
                each -> each.label("team", "shop"),
                each -> each.label("io.dunlin.strategy", "stored by another client"));
        if (random.nextInt(8) == 0) {
            return service;
        }
        TaskSpec tasks = tasks(random);
        service = service.tasks(tasks).replicas(replicas(random));
        return tasks.kind().equals(TaskSpec.IMAGE) && random.nextBoolean()
                ? service.registryCredentials(RegistryCredentials.of("docker.io", "me", "hunter2"))
                : service;
    }

    private static TaskSpec tasks(Random random) {
        TaskSpec start = List.of(
                        TaskSpec.image("box"),
                        TaskSpec.image("registry.example:5000/box:1@sha256:" + "a".repeat(64), "sh", ""),
                        TaskSpec.program("/usr/bin/api", "--port", "80"),
                        TaskSpec.of("worker", "resize"))
                .get(random.nextInt(4));
        TaskSpec tasks = some(
                random,
                start,
                each -> each.environment("B", "two\nlines").environment("A", ""),
                each -> each.environment("GONE", "1").noEnvironment("GONE"),
                each -> each.directory("/srv").user("www:www"),
                each -> each.kind().equals(TaskSpec.IMAGE)
                        ? each.mount("/z:/z/:rw").mount("/y:/y:ro")
                        : each,
                each -> each.secret(TaskSecret.named("pw")).secret(new TaskSecret("pw", "key", 1, 2, 0)),
                each -> each.cpus(1.0 / 3).memory(64 << 20),
                each -> each.stop(random.nextBoolean() ? "QUIT" : null, Duration.ofSeconds(5L * random.nextInt(3))),
                each -> each.restart(List.of(TaskSpec.Restart.values()).get(random.nextInt(3))),
                TaskSpec::again,
                each -> {
                    var settings = new HashMap<>(each.toMap());
                    settings.put("fromALaterVersion", List.of("x"));
                    return TaskSpec.of(settings);
                });
        for (TaskOption<?> option : TaskOption.all()) {
            for (String text : VALUES.getOrDefault(option.name(), List.of("true"))) {
                if (option.appliesTo(tasks.kind()) && random.nextInt(3) == 0) {
                    tasks = set(tasks, option, text);
                }
            }
        }
        return tasks.get(TaskOption.HEALTH_CMD).isPresent() ? tasks.unset(TaskOption.NO_HEALTHCHECK) : tasks;
    }

    private static Replicas replicas(Random random) {
        List<Replicas> modes = List.of(
                Replicas.of(0),
                Replicas.of(2),
                Replicas.onEveryNode(),
                Replicas.job(3),
                Replicas.job(3).maxConcurrent(2),
                Replicas.globalJob());
        return some(
                random,
                modes.get(random.nextInt(modes.size())),
                each -> each.constraint("node.role == manager").constraint("node.labels.Zone!=a b"),
                each -> each.spread("node.labels.zone"),
                each -> each.reserve(0.001, 1),
                each -> each.mostOnNode(1),
                each -> each.update(policy(random)),
                each -> each.update(each.update().failureAction(UpdatePolicy.FailureAction.ROLLBACK)),
                each -> each.rollback(policy(random)));
    }

    private static UpdatePolicy policy(Random random) {
        return some(
                random,
                UpdatePolicy.DEFAULT,
                each -> each.parallelism(0),
                each -> each.delay(Duration.ofSeconds(3)),
                each -> each.monitor(Duration.ZERO),
                each -> each.maxFailureRatio(1.0 / 3),
                each -> each.startFirst(true),
                each -> each.failureAction(UpdatePolicy.FailureAction.CONTINUE));
    }
}
