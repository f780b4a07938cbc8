package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cli.MemoryCommands.Result;
import io.dunlin.node.HealthCheck;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.StoredConfig;
import io.dunlin.swarm.SwarmSecret;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the service and config commands through the control socket of an in-memory swarm. */
@Timeout(120)
@Tag("slow")
class ServiceCommandsTest {
    private static final JsonMapper JSON = new JsonMapper();

    /** Shortens the waits. The monitor period must still outlast a task that exits at once. */
    private static final String WAIT = " --update-monitor 1s --restart-delay 50ms ";

    @TempDir
    private Path directory;

    private MemoryCommands node;

    @BeforeEach
    void start() throws IOException {
        node = new MemoryCommands(directory);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void everyTaskOptionHasItsFlags() {
        Map<String, CommandLine> commands = new CommandLine(new ServiceCommand()).getSubcommands();
        var create =
                Objects.requireNonNull(commands.get("create")).getCommandSpec().optionsMap();
        var update =
                Objects.requireNonNull(commands.get("update")).getCommandSpec().optionsMap();
        assertThat(TaskOption.all()).allSatisfy(option -> assertThat(create).containsKey("--" + option.name()));
        assertThat(update)
                .containsKeys("--cap-add", "--cap-drop", "--log-opt", "--dns-option-add", "--host-rm", "--hostname")
                .doesNotContainKeys("--cap-add-add", "--cap-drop-rm", "--log-opt-add", "--dns");
    }

    @Test
    void everythingAfterTheImageIsPassedToTheContainer() throws IOException {
        Path file = Files.writeString(directory.resolve("body"), "expanded");
        Map<String, List<String>> commands = Map.of(
                "box httpd -f -h /www",
                List.of("box", "httpd", "-f", "-h", "/www"),
                "-dp 8080:80 -eA=b box --version",
                List.of("box", "--version"),
                "--init=true -u box box -- sh -c x -- y",
                List.of("box", "--", "sh", "-c", "x", "--", "y"),
                "box sh -c x -- y",
                List.of("box", "sh", "-c", "x", "--", "y"),
                "box curl -d @" + file,
                List.of("box", "curl", "-d", "@" + file),
                "box redis -- --port 1",
                List.of("box", "redis", "--", "--port", "1"),
                "box java @" + file,
                List.of("box", "java", "@" + file));
        int number = 0;
        for (Map.Entry<String, List<String>> each : commands.entrySet()) {
            String name = "s" + number++;
            node.ok("service create --name " + name + " --replicas 0 " + each.getKey());
            assertThat(node.spec(name).command()).as(each.getKey()).isEqualTo(each.getValue());
        }
        assertThat(node.run("service create -d --name late box --replicas 3").err())
                .contains("warning: --replicas follows the image, so it is passed to the container");
        assertThat(node.run("service create --name npm --replicas 0 box -- npm start")
                        .err())
                .contains("warning: -- follows the image, so it is passed to the container");
        // Options may follow the service's name, as in version 0.2.0.
        node.ok("service create api --replicas 0 -- sleep 9");
        assertThat(node.spec("api").kind()).isEqualTo(TaskSpec.PROGRAM);
    }

    @Test
    void theFlagsOfVersion020SetNoTaskOption() throws IOException {
        node.ok("network create back");
        Result created = node.run("service create -d --name web --replicas 0 --network back --mount /a:/b:ro"
                + " --no-resolve-image --health tcp:80 --health-interval 1s box");
        assertThat(created.err()).isEmpty();
        node.ok("service update --health-interval 500ms --health-retries 5 --mount-rm /x --label-add a=b web");
        assertThat(node.spec("web")).isEqualTo(TaskSpec.image("box").mount("/a:/b:ro"));
        HealthCheck check =
                Objects.requireNonNull(node.swarm().service(null, "web").spec().health());
        assertThat(check.interval()).isEqualTo(Duration.ofMillis(500));
        assertThat(check.retries()).isEqualTo(5);
        node.ok("service update --health-interval '' --health-timeout '' --health-retries '' web");
        assertThat(node.swarm().service(null, "web").spec().health()).isEqualTo(HealthCheck.parse("tcp:80"));
        assertThat(node.run("service create --name other --replicas 0 box").err())
                .startsWith("service other is isolated from other services");
    }

    @Test
    void optionsAreSetChangedAndShownWithoutPasswords() throws IOException {
        node.ok("network create front");
        node.ok("network create back");
        Path variables = Files.writeString(directory.resolve("env"), "\uFEFFA=hunter2\r\nB=file\r\n");
        node.ok("service create --name web --replicas 0 --network name=front,alias=www --network back -l team=shop"
                + " --env B=flag --env-file " + variables + " --init --hostname h --cap-drop NET_RAW --dns 192.0.2.1"
                + " --mount /a:/plain --mount type=volume,source=data,target=/data,volume-opt=o=password=hunter2"
                + " --log-driver splunk --log-opt splunk-token=hunter2 --log-opt tag=web"
                + " --health-cmd 'exit 0' --health-interval 2s --update-failure-action continue"
                + " --update-max-failure-ratio 0.5 --rollback-order start-first box");
        assertThat(node.spec("web").environment()).containsExactly("A=hunter2", "B=flag");
        String text = node.ok("service inspect web");
        assertThat(text)
                .contains("  variables: A, B", "  init: true", "  log-opt: tag=web", "  label: team=shop")
                .contains("  health-interval: 2s", "max failure ratio 0.5, on failure continue", "rollback policy:")
                .containsPattern("  network: front, VIP [0-9.]+, aliases www\n  network: back, VIP [0-9.]+\n");
        assertThat(text + node.ok("service inspect --json web") + node.ok("service ls --json"))
                .contains("volume-opt=o=(hidden)")
                .doesNotContain("hunter2");

        node.ok("service update --init=false --hostname '' --cap-add net_raw --cap-add SYS_TIME --dns-rm 192.0.2.1"
                + " --mount-rm /data --mount-add type=tmpfs,target=/plain --log-driver local --no-healthcheck"
                + " --network-rm back --label-rm team web");
        TaskSpec spec = node.spec("web");
        assertThat(TaskOption.all().stream()
                        .filter(option -> !spec.all(option).isEmpty())
                        .map(TaskOption::name))
                .containsExactlyInAnyOrder("no-healthcheck", "network", "mount", "cap-add", "log-driver");
        assertThat(spec.all(TaskOption.CAP_ADD)).containsExactly("SYS_TIME");
        assertThat(spec.all(TaskOption.MOUNT)).containsExactly(TaskMount.tmpfs("/plain"));
        assertThat(spec.mounts()).isEmpty();
        SwarmService service = node.swarm().service(null, "web");
        assertThat(service.labels()).isEmpty();
        assertThat(service.replicas().update().failureAction()).isEqualTo(UpdatePolicy.FailureAction.CONTINUE);
        assertThat(service.replicas().rollback().isStartFirst()).isTrue();

        Result last = node.run("service update --network-rm front --label-add a=b web");
        assertThat(last.code()).isEqualTo(2);
        assertThat(last.err()).contains("cannot remove the last network");
        assertThat(node.swarm().service(null, "web").labels()).isEmpty();
    }

    @Test
    void waitingEndsWhenTheServiceHasConverged() throws IOException {
        Result created = node.run("service create --name web --replicas 2" + WAIT + "v1");
        assertThat(created.code()).as("%s", created).isZero();
        assertThat(created.out()).startsWith("service web of network ingress").contains("tasks: 2/2 of image v1");
        assertThat(created.err())
                .contains("web: converged, 2 of 2 tasks running")
                .doesNotContain("\u001b");

        node.ok("service update --image v2 web");
        assertThat(node.ok("service ps -f desired-state=running web")).doesNotContain(" v1 ");
        await(
                () -> node.ok("service ps web"),
                () -> node.ok("service ps web").matches("(?s).* \\\\_ web\\.2 +v1 +m1 +shutdown .*"));
        assertThat(node.ok("service ps --format json web").lines()).hasSize(2);

        node.ok("service rollback web");
        assertThat(node.ok("service scale web=3")).contains(" 3/3 tasks");
        assertThat(node.ok("service ps -f desired-state=running web")).doesNotContain(" v2 ");
    }

    @Test
    void aScaleThatFailsSaysWhatItHasChanged() {
        node.ok("service create --detach --name web v1");
        Result scaled = node.run("service scale web=2 wbe=2");
        assertThat(scaled.code()).isEqualTo(2);
        assertThat(scaled.err()).contains("service web has been scaled", "service wbe not found");
    }

    @Test
    void aBadUpdateExitsWithAnError() {
        node.ok("service create --name web --replicas 2" + WAIT + "v1");
        Result rolledBack = node.run(
                "service update --update-monitor 1m --rollback-monitor 1s --update-failure-action rollback --image exit:3 web");
        assertThat(rolledBack.code()).as("%s", rolledBack).isEqualTo(1);
        assertThat(rolledBack.err()).contains("service web did not converge: the update was rolled back");
        assertThat(rolledBack.out()).contains("of image v1");

        Result paused =
                node.run("service update --quiet --update-failure-action pause --no-resolve-image --image exit:3 web");
        assertThat(paused.code()).as("%s", paused).isEqualTo(1);
        assertThat(paused.err().lines()).singleElement().asString().contains("the update is paused");
        assertThat(node.ok("service inspect web")).contains("  update: paused, started ");
    }

    @Test
    void tasksThatKeepFailingAndFailedJobsExitWithAnError() throws IOException {
        Result crashing = node.run("service create --name crash --restart-delay 50ms --update-monitor 1m exit:7");
        assertThat(crashing.code()).as("%s", crashing).isEqualTo(1);
        assertThat(crashing.err()).containsPattern("task crash\\.1 has failed \\d+ times");

        Result failed =
                node.run("service create --name bad --mode replicated-job --restart-condition none" + WAIT + "exit:7");
        assertThat(failed.code()).as("%s", failed).isEqualTo(1);
        assertThat(node.ok("service ps bad")).containsPattern("bad\\.1 +exit:7 +m1 +failed .* 7");

        assertThat(node.ok("service create --name good --mode replicated-job --replicas 3 --max-concurrent 2" + WAIT
                        + "exit:0"))
                .contains("  mode: replicated-job, 3 of 3 completed", "  max-concurrent: 2");
        node.ok("service create --name each --mode global-job" + WAIT + "exit:0");
        assertThat(node.swarm().service(null, "each").replicas().mode()).isEqualTo(Replicas.Mode.GLOBAL_JOB);
    }

    @Test
    void removingSeveralServicesGoesOnAfterAnError() throws IOException {
        node.ok("service create --name a --replicas 0 box");
        node.ok("service create --name b --replicas 0 box");
        Result removed = node.run("service rm a missing b");
        assertThat(removed.code()).isEqualTo(2);
        assertThat(removed.out().lines()).hasSize(2);
        assertThat(removed.err()).contains("service missing not found");
        assertThat(node.swarm().services()).isEmpty();
    }

    @Test
    void theLargestConfigIsStoredAndReadBack() throws IOException {
        var content = new byte[StoredConfig.MAX_BYTES];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("big"), content);
        // More configs than may be in transit at a time, so that a permit that is not released would show.
        for (int i = 0; i < 5; i++) {
            node.ok("config create -l a=b big " + file);
            JsonNode config = JSON.readTree(node.ok("config inspect --format json big"));
            assertThat(config.path("data").binaryValue()).isEqualTo(content);
            assertThat(config.at("/labels/a").asText()).isEqualTo("b");
            assertThat(node.ok("config rm big").strip()).isEqualTo("big");
        }
        node.ok("config create site " + Files.writeString(file, "listen 80;\n"));
        node.ok("service create --name web --replicas 0 --config site box");
        assertThat(node.ok("config inspect site")).contains("    listen 80;");
        assertThat(node.ok("config ls")).contains(" site ").doesNotContain("listen");
        assertThat(node.run("config rm site").code()).isEqualTo(2);
    }

    @Test
    void theLargestVariablesAndLabelsAreAccepted() throws IOException {
        String value = "x".repeat(131_069);
        node.ok("service create --name large --replicas 0 -e A=" + value + " box");
        node.ok("service update --env-add B=" + value + " large");
        assertThat(node.run("service update --env-add C=xxx" + value + " large").err())
                .contains("131071");
        String label = "a=" + "x".repeat(65_535);
        node.ok("service update --label-add " + label + " large");
        node.ok("network create --label " + label + " labeled");
        assertThat(node.run("service create --name huge box" + (" " + value).repeat(17))
                        .err())
                .contains("the request is too large: the maximum is 2097152 bytes");
    }

    @Test
    void theLargestSecretIsStored() throws IOException {
        node.ok("secret create big " + Files.write(directory.resolve("big"), new byte[SwarmSecret.MAX_BYTES]));
        assertThat(node.swarm().secrets()).extracting(SwarmSecret::name).containsExactly("big");
    }

    @Test
    void aLargeConfigCanBeCreatedOverHttp() throws IOException {
        Assumptions.assumeTrue(Program.isInstalled("curl"), "curl is not installed");
        var content = new byte[StoredConfig.MAX_BYTES];
        Path body = Files.writeString(
                directory.resolve("body"),
                "{\"config\":\"big\",\"data\":\"" + Base64.getEncoder().encodeToString(content) + "\"}");
        Program.run(
                        Duration.ofMinutes(1),
                        List.of(
                                "curl",
                                "-sS",
                                "--fail-with-body",
                                "--unix-socket",
                                node.socket().toString(),
                                "--data-binary",
                                "@" + body,
                                "http://localhost/v1/create-config"))
                .orFail();
        assertThat(node.swarm().configContent("big")).isEqualTo(content);
    }
}
