package io.dunlin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.runners.TaskRunners;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Runs a service with every container option on an embedded manager, and checks the options from inside the container.
 * {@link ContainerOptionsNamespaceTest} starts this program on its host.
 */
public final class ContainerOptions {
    static final String STARTED = "the checks have started";

    private static final String REPORT = """
            echo "host=$(hostname) pid1=$(cat /proc/1/comm) slot=$SLOT"
            touch /file 2>&1
            echo "caps=$(awk '/CapBnd/ {print $2}' /proc/self/status) nofile=$(ulimit -Sn):$(ulimit -Hn)"
            echo "groups=$(id -G) oom=$(cat /proc/self/oom_score_adj) $(grep NoNewPrivs /proc/self/status)"
            echo "somaxconn=$(cat /proc/sys/net/core/somaxconn)"
            echo "seed=$(ls /seed) empty=$(ls /empty) bound=$(cat /bound/file /slave/file)"
            touch /bound/other /seed/other /anonymous/other 2>&1
            stat -c '%n %a %u' /scratch /etc/app.conf
            cat /etc/app.conf /etc/hosts /etc/resolv.conf /proc/mounts
            ip route
            for name in app. inside. wiki.corp.example.; do
                until nslookup -type=a $name; do sleep 0.2; done
            done
            echo done >&2
            exec sleep 1000
            """;

    private ContainerOptions() {}

    /** Takes the host's address, a directory and the engine's socket. */
    public static void main(String[] arguments) throws IOException {
        System.out.println(STARTED);
        Path directory = Path.of(arguments[1]);
        Path socket = Path.of(arguments[2]);
        SwarmConfig config = SwarmConfig.of(NodeConfig.named("h1").dataPath(arguments[0]), directory.resolve("state"))
                .runs(TaskRunners.containers(socket))
                .news(System.out::println);
        try (SwarmNode node = SwarmNode.init(config)) {
            Swarm swarm = node.swarm();
            swarm.createNetwork(
                    SwarmNetworkSpec.of(NetworkSpec.named("back").internal()).subnet("10.8.0.0/24"));
            swarm.createNetwork(
                    SwarmNetworkSpec.named("front").subnet("10.9.0.0/24").gateway("10.9.0.254"));
            swarm.createConfig("settings", "color=grey\n".getBytes(UTF_8), Map.of());
            pullWithCredentials(swarm, spec(directory, arguments[0]));
            // ContainerRuns hides its socket for a moment. If the node noticed that, it would then sweep the
            // containers that it does not know. The link is a hard one, because a runner resolves symbolic links.
            Path link = Files.createDirectory(socket.resolveSibling("link")).resolve(socket.getFileName());
            Files.createLink(link, socket);
            assertAll(
                    () -> checkOptions(swarm, socket),
                    () -> checkRemoval(swarm, socket),
                    () -> new ContainerRuns(link, node.network("front")).check());
        }
    }

    private static TaskSpec spec(Path directory, String nameServer) throws IOException {
        Path bound = Files.createDirectory(directory.resolve("bound"));
        Files.writeString(bound.resolve("file"), "yes");
        Program.run(
                        Duration.ofMinutes(1),
                        List.of("mount", "--bind", "--make-shared", bound.toString(), bound.toString()))
                .orFail();
        return with(
                TaskSpec.image(PrivateRegistry.IMAGE, REPORT)
                        .environment("SLOT", "{{.Task.Slot}}")
                        .stop(null, Duration.ZERO),
                "entrypoint sh -c",
                "templates true",
                "hostname box-{{.Task.Slot}}",
                "init true",
                "read-only true",
                "group 4242",
                "limit-pids 321",
                "oom-score-adj 123",
                "no-new-privileges true",
                "open-stdin true",
                "cap-drop ALL",
                "cap-drop NET_ADMIN",
                "cap-add NET_ADMIN",
                "ulimit nofile=345:678",
                "ulimit nproc=1000", // Otherwise Podman raises this limit, which a sandbox may not allow.
                "sysctl net.core.somaxconn=77",
                "host db:192.0.2.7",
                "host db6:2001:db8::7",
                "network back",
                "network name=front,alias=inside",
                "dns " + nameServer,
                "dns-search corp.example",
                "dns-option attempts:4",
                "config source=settings,target=/etc/app.conf,uid=70,mode=0444",
                "mount type=volume,source=data-{{.Task.Slot}},target=/seed,volume-label=tier=gold",
                "mount type=volume,source=blank,target=/empty,volume-nocopy,readonly",
                "mount type=volume,target=/anonymous,volume-driver=local,volume-opt=type=tmpfs,volume-opt=device=tmpfs,volume-opt=o=mode=705",
                "mount type=tmpfs,target=/scratch,tmpfs-size=2M,tmpfs-mode=1750",
                "mount type=bind,source=" + bound + ",target=/bound,readonly",
                "mount type=bind,source=" + bound + ",target=/slave,bind-propagation=rslave",
                "container-label team=waders",
                "log-driver json-file",
                "log-opt max-size=3m");
    }

    /** Sets options, each written as its name, a space and its value. */
    static TaskSpec with(TaskSpec spec, String... options) {
        TaskSpec result = spec;
        for (String option : options) {
            String[] parts = option.split(" ", 2);
            result = set(result, TaskOption.named(parts[0]).orElseThrow(), parts[1]);
        }
        return result;
    }

    private static <T> TaskSpec set(TaskSpec spec, TaskOption<T> option, String value) {
        return spec.set(option, option.parse(value));
    }

    private static void pullWithCredentials(Swarm swarm, TaskSpec spec) throws IOException {
        swarm.createService(ServiceDefinition.of(ServiceSpec.named("app"))
                .tasks(spec)
                .registryCredentials(RegistryCredentials.of(PrivateRegistry.SERVER, PrivateRegistry.USER, "curlew")));
        String failure = await(() -> describe(swarm), text -> text.contains("cannot pull image"));
        assertThat(failure).doesNotContain("curlew");
        swarm.updateService(
                null,
                "app",
                service -> service.tasks(spec.again())
                        .registryCredentials(RegistryCredentials.of(
                                PrivateRegistry.SERVER, PrivateRegistry.USER, PrivateRegistry.PASSWORD)));
        var _ = await(() -> describe(swarm), text -> text.contains("RUNNING HEALTHY"));
    }

    private static String describe(Swarm swarm) throws IOException {
        return swarm.tasks(null, "app").stream()
                .map(task -> task.state() + " " + task.health() + " " + task.why())
                .collect(Collectors.joining("\n"));
    }

    private static void checkOptions(Swarm swarm, Path socket) throws IOException {
        SwarmTask task = swarm.tasks(null, "app").getFirst();
        var _ = await(() -> text(swarm.logs(task.id(), LogQuery.ALL)), text -> text.contains("done\n"));
        LogPage log = await(
                () -> swarm.logs(task.id(), LogQuery.ALL), page -> text(page).contains("192.0.2.80"));
        assertThat(log.lines())
                .filteredOn(LogPage.Line::isError)
                .extracting(LogPage.Line::text)
                .contains("done\n");
        assertThat(text(log))
                .containsPattern("host=box-1 pid1=(docker|podman)-init slot=1")
                .contains("/file: Read-only file system", "caps=0000000000001000 nofile=345:678", "somaxconn=77")
                .containsPattern("groups=.*4242.* oom=123 NoNewPrivs:\\s+1")
                .contains("seed=file empty= bound=yesyes", "/bound/other: Read-only file system")
                .doesNotContain("/seed/other", "/anonymous/other")
                .contains("/scratch 1750 0", "/etc/app.conf 444 70", "color=grey")
                .contains("192.0.2.7\tdb\n", "2001:db8::7\tdb6\n", "search corp.example", "attempts:4")
                .containsPattern(" /scratch tmpfs .*noexec.*size=2048k")
                .containsPattern(" /anonymous tmpfs .*mode=705")
                .containsPattern(" /empty \\S+ ro,")
                .containsPattern("default (via 10\\.9\\.0\\.254|dev dunlin1)")
                .contains("10.8.0.0/24")
                .containsPattern("app\\s+Address: 10\\.[89]\\.")
                .containsPattern("inside\\s+Address: 10\\.9\\.");
        String container = "/containers/" + task.name() + "." + task.id().substring(0, 6) + "/json";
        assertThat(engine(socket, container))
                .contains("\"team\":\"waders\"", "\"com.docker.swarm.service.name\":\"app\"")
                .contains("\"PidsLimit\":321", "\"OpenStdin\":true")
                .contains("\"com.docker.swarm.node.id\":\"" + swarm.member("h1").id())
                .contains("\"com.docker.swarm.service.id\":\""
                        + swarm.service(null, "app").id())
                .contains("\"Propagation\":\"rslave\"", "\"Test\":[\"NONE\"]");
        assertThat(engine(socket, "/volumes/data-1")).contains("\"tier\":\"gold\"");
        if (socket.endsWith("docker.sock")) {
            assertThat(engine(socket, container)).contains("\"max-size\":\"3m\"");
            var _ = await(() -> swarm.member("h1").engineLabels(), Map.of("disk", "ssd")::equals);
        } else {
            assertThat(engine(socket, "/v4.0.0/libpod" + container)).contains("\"Size\":\"3MB\"");
        }
    }

    /** The containers and the anonymous volume are removed with the service, and the two named volumes remain. */
    private static void checkRemoval(Swarm swarm, Path socket) throws IOException {
        swarm.removeService(null, "app");
        var _ = await(() -> engine(socket, "/containers/json?all=1").strip(), "[]"::equals);
        var _ = await(() -> engine(socket, "/volumes").split("\"Mountpoint\"", -1).length - 1, count -> count == 2);
    }

    static String text(LogPage page) {
        return page.lines().stream().map(LogPage.Line::text).collect(Collectors.joining());
    }

    /** Sends a request to the engine with curl, and returns the response. */
    static String engine(Path socket, String path, String... options) {
        var command = new ArrayList<>(List.of(
                "curl",
                "-sS",
                "-HContent-Type: application/json",
                "--unix-socket",
                socket.toString(),
                "http://engine" + path));
        command.addAll(List.of(options));
        return Program.run(Duration.ofMinutes(1), command).orFail().output();
    }

    @FunctionalInterface
    interface Query<T> {
        T get() throws IOException;
    }

    /** Repeats a query until its result meets the condition, and returns that result. */
    static <T> T await(Query<T> query, Predicate<T> condition) {
        var last = new ArrayList<T>();
        Await.await(last::toString, () -> {
            if (!last.isEmpty()) {
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos()); // A query may be expensive for the engine.
                last.clear();
            }
            try {
                last.add(query.get());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return condition.test(last.getFirst());
        });
        return last.getFirst();
    }
}
