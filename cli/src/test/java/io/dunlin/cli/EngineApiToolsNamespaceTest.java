package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.EndpointSpec;
import com.github.dockerjava.api.model.PortConfig;
import com.github.dockerjava.api.model.Secret;
import com.github.dockerjava.api.model.SecretSpec;
import com.github.dockerjava.api.model.Service;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.SwarmNode;
import com.github.dockerjava.api.model.SwarmNodeSpec;
import com.github.dockerjava.api.model.TaskSpec;
import com.github.dockerjava.api.model.TaskState;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests real clients of the Engine API on a swarm of two hosts. The newest Docker CLI deploys {@code tools.yml}, whose
 * tasks include Traefik. Prometheus and docker-java use the manager's socket from outside the swarm.
 * <pre>
 * curl ─ :8000 ─ Traefik (on h1) ─ public ─ site.1 … site.N ─ inner ─ store
 *                   └─ /var/run/docker.sock ─ node h1 ─ Prometheus, docker-java
 * </pre>
 */
@Tag("slow")
class EngineApiToolsNamespaceTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private NamespaceLab lab;
    private DockerHost manager;
    private DockerHost worker;

    @BeforeEach
    void createHosts() throws IOException {
        EngineApiClients.assumeAvailable(
                EngineApiClients.NEWEST_CLI, EngineApiClients.TRAEFIK, EngineApiClients.PROMETHEUS);
        lab = new NamespaceLab(1500);
        opened.push(lab);
        manager = new DockerHost(lab, directory, 1);
        opened.push(manager);
        worker = new DockerHost(lab, directory, 2);
        opened.push(worker);
    }

    @AfterEach
    void removeHosts() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void traefikPrometheusAndDockerJavaWorkWithAStack() throws IOException {
        createSwarm();
        deploy();
        awaitSites("site-1", "site-2");
        assertThat(curl(worker, "--header", "Host: other.example", "http://192.168.39.2:8000/")
                        .output())
                .contains("404");
        docker("service", "scale", "--detach", "shop_site=3");
        awaitSites("site-1", "site-2", "site-3");

        prometheusFindsNodesServicesAndTasks();
        dockerJavaManagesAService();
        traefikFollowsAfterANodeRestart();

        docker("stack", "rm", "shop");
        await(this::state, () -> (manager.docker("ps", "-aq") + worker.docker("ps", "-aq")).isEmpty());
        assertThat(docker("secret", "ls", "--quiet") + docker("service", "ls", "--quiet"))
                .isEmpty();
    }

    private void createSwarm() throws IOException {
        for (DockerHost host : List.of(manager, worker)) {
            host.run("hostname", host.equals(manager) ? "h1" : "h2").orFail();
            host.startDaemon();
            host.importBusybox();
            host.startSwarmNode("waits: no node runs here yet");
        }
        docker("swarm", "init", "--advertise-addr", manager.address());
        String token = docker("swarm", "join-token", "--quiet", "worker");
        docker(worker, "swarm", "join", "--token", token, manager.address() + ":2377")
                .orFail();
        await(this::state, () -> docker("node", "ls", "--format", "{{.Status}}").equals("Ready\nReady"));
        docker("network", "create", "--driver", "overlay", "public");
    }

    private void deploy() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("engine-api/tools.yml")) {
            Files.write(
                    directory.resolve("tools.yml"), Objects.requireNonNull(in).readAllBytes());
        }
        Files.writeString(directory.resolve("stock"), "42 ducks\n");
        String loader = manager.run("sh", "-c", "ldd /bin/sh | grep -o '/[^ ]*/ld-linux[^ ]*'")
                .orFail()
                .output()
                .strip();
        manager.run(
                        "env",
                        "TRAEFIK=" + EngineApiClients.TRAEFIK,
                        "LOADER=" + loader,
                        "DOCKER_HOST=unix://" + EngineApiClients.NODE_SOCKET,
                        EngineApiClients.NEWEST_CLI.toString(),
                        "stack",
                        "deploy",
                        "--resolve-image=never",
                        "--compose-file=" + directory.resolve("tools.yml"),
                        "shop")
                .orFail();
    }

    /** Waits until Traefik routes to exactly these tasks, each of which has reached the store by its alias. */
    private void awaitSites(String... names) {
        var expected = new TreeSet<String>();
        for (String name : names) {
            expected.add(name + " has 42 ducks");
        }
        await(() -> answers() + state(), () -> answers().equals(expected));
    }

    /** Returns the distinct answers to a series of requests through the worker's routing mesh. */
    private Set<String> answers() {
        return new TreeSet<>(curl(worker, "--header", "Host: site.example", "http://192.168.39.2:8000/?[1-12]")
                .output()
                .lines()
                .toList());
    }

    private void traefikFollowsAfterANodeRestart() throws IOException {
        String proxy = manager.docker("ps", "--quiet", "--filter", "name=shop_proxy");
        assertThat(proxy).isNotEmpty();
        manager.killNode();
        manager.startSwarmNode("is ready");
        await(
                this::state,
                () -> docker(manager, "service", "scale", "--detach", "shop_site=4")
                                .status()
                        == 0);
        awaitSites("site-1", "site-2", "site-3", "site-4");
        assertThat(manager.docker("ps", "--quiet", "--filter", "name=shop_proxy"))
                .as("the container of Traefik, which must have kept its socket")
                .isEqualTo(proxy);
    }

    private void prometheusFindsNodesServicesAndTasks() throws IOException {
        var configuration = new StringBuilder("scrape_configs:\n");
        for (String role : List.of("nodes", "services", "tasks")) {
            configuration.append("""
                    - job_name: %s
                      scrape_interval: 1h
                      dockerswarm_sd_configs: [{host: "%s", role: %s, refresh_interval: 1s}]
                    """.formatted(role, managerSocket(), role));
        }
        Path file = Files.writeString(directory.resolve("prometheus.yml"), configuration);
        Process prometheus = lab.start(
                "h1",
                EngineApiClients.PROMETHEUS.toString(),
                "--config.file=" + file,
                "--storage.tsdb.path=" + directory.resolve("prometheus"),
                "--web.listen-address=127.0.0.1:9090",
                "--log.level=error");
        awaitTargets(
                "nodes",
                "node_hostname node_role node_status node_address",
                "h1 manager ready 192.168.39.1",
                "h2 worker ready 192.168.39.2");
        awaitTargets(
                "services",
                "service_name service_mode network_name service_label_traefik_enable",
                "shop_proxy replicated public",
                "shop_site replicated public true",
                "shop_site replicated shop_inner true",
                "shop_store global shop_inner");
        awaitTargets(
                "tasks",
                "service_name task_slot task_state network_name",
                "shop_proxy 1 running public",
                "shop_site 1 running public",
                "shop_site 1 running shop_inner",
                "shop_site 2 running public",
                "shop_site 2 running shop_inner",
                "shop_site 3 running public",
                "shop_site 3 running shop_inner",
                "shop_store 0 running shop_inner");
        prometheus.destroyForcibly().onExit().join();
    }

    private void awaitTargets(String job, String labels, String... expected) {
        await(() -> targets(job, labels) + state(), () -> targets(job, labels).containsAll(List.of(expected)));
    }

    /** Returns, for each target of a job, the values of the given discovered labels. */
    private List<String> targets(String job, String labels) {
        Program.Result answer = curl(manager, "--fail", "http://127.0.0.1:9090/api/v1/targets");
        if (answer.status() != 0) {
            return List.of();
        }
        var targets = new ArrayList<String>();
        try {
            for (JsonNode found : JSON.readTree(answer.output()).findValues("discoveredLabels")) {
                if (found.path("job").asText().equals(job)) {
                    var values = new ArrayList<String>();
                    for (String label : labels.split(" ", -1)) {
                        values.add(found.path("__meta_dockerswarm_" + label).asText());
                    }
                    targets.add(String.join(" ", values).strip());
                }
            }
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(answer.output(), e);
        }
        return List.copyOf(targets);
    }

    private void dockerJavaManagesAService() throws IOException {
        var config = DefaultDockerClientConfig.createDefaultConfigBuilder()
                .withDockerHost(managerSocket())
                .withDockerTlsVerify(false)
                .withDockerConfig(directory.toString())
                .build();
        var http = new ZerodepDockerHttpClient.Builder()
                .dockerHost(config.getDockerHost())
                .responseTimeout(Duration.ofMinutes(1))
                .build();
        try (DockerClient client = DockerClientImpl.getInstance(config, http)) {
            assertThat(client.listSwarmNodesCmd().exec()).hasSize(2);
            String id = client.createServiceCmd(greeter("hello")).exec().getId();
            assertThatThrownBy(() -> client.createServiceCmd(greeter("hello")).exec())
                    .isInstanceOf(ConflictException.class);
            awaitGreeting("hello");
            await(
                    this::state,
                    () -> client.listTasksCmd().withServiceFilter("greeter").exec().stream()
                            .anyMatch(task -> task.getStatus().getState() == TaskState.RUNNING));

            List<Service> listed = client.listServicesCmd()
                    .withLabelFilter(Map.of("client", "java"))
                    .exec();
            assertThat(listed).extracting(Service::getId).containsExactly(id);
            Long version =
                    Objects.requireNonNull(listed.getFirst().getVersion()).getIndex();
            client.updateServiceCmd(id, greeter("goodbye")).withVersion(version).exec();
            assertThatThrownBy(() -> client.updateServiceCmd(id, greeter("stale"))
                            .withVersion(version)
                            .exec())
                    .isInstanceOf(DockerException.class)
                    .hasMessageContaining("out of sequence");
            awaitGreeting("goodbye");

            client.removeServiceCmd(id).exec();
            assertThatThrownBy(() -> client.inspectServiceCmd(id).exec()).isInstanceOf(NotFoundException.class);
            dockerJavaManagesTheOtherObjects(client);
        }
    }

    private static void dockerJavaManagesTheOtherObjects(DockerClient client) {
        Map<String, String> labels = Map.of("client", "java");
        String secret = client.createSecretCmd(
                        new SecretSpec().withName("java").withData("a").withLabels(labels))
                .exec()
                .getId();
        assertThat(client.listSecretsCmd().withLabelFilter(labels).exec())
                .extracting(Secret::getId)
                .containsExactly(secret);
        client.removeSecretCmd(secret).exec();

        String config = client.createConfigCmd()
                .withName("java")
                .withData(new byte[1])
                .exec()
                .getId();
        assertThat(client.inspectConfigCmd(config).exec().getSpec().getName()).isEqualTo("java");
        client.removeConfigCmd(config).exec();

        String network = client.createNetworkCmd()
                .withName("java")
                .withDriver("overlay")
                .withLabels(labels)
                .exec()
                .getId();
        assertThat(client.inspectNetworkCmd().withNetworkId(network).exec().getLabels())
                .isEqualTo(labels);
        client.removeNetworkCmd(network).exec();

        SwarmNode node = client.listSwarmNodesCmd().exec().getFirst();
        SwarmNodeSpec spec = Objects.requireNonNull(node.getSpec()).withLabels(labels);
        client.updateSwarmNodeCmd()
                .withSwarmNodeId(Objects.requireNonNull(node.getId()))
                .withVersion(Objects.requireNonNull(node.getVersion()).getIndex())
                .withSwarmNodeSpec(spec)
                .exec();
        assertThat(client.listSwarmNodesCmd().exec())
                .extracting(SwarmNode::getSpec)
                .contains(spec);
    }

    private static ServiceSpec greeter(String greeting) {
        String script = "mkdir /www; echo $GREETING >/www/index.html; trap exit TERM; httpd -f -h /www & wait";
        return new ServiceSpec()
                .withName("greeter")
                .withLabels(Map.of("client", "java"))
                .withTaskTemplate(new TaskSpec()
                        .withContainerSpec(new ContainerSpec()
                                .withImage("busybox")
                                .withEnv(List.of("GREETING=" + greeting))
                                .withCommand(List.of("sh", "-c", script))))
                .withEndpointSpec(new EndpointSpec()
                        .withPorts(List.of(new PortConfig().withTargetPort(80).withPublishedPort(8001))));
    }

    private void awaitGreeting(String greeting) {
        await(
                this::state,
                () -> curl(manager, "http://192.168.39.1:8001/").output().equals(greeting + "\n"));
    }

    /** Returns the address of the manager's socket for programs outside its mount namespace. */
    private String managerSocket() {
        return "unix://" + manager.root() + EngineApiClients.NODE_SOCKET;
    }

    private static Program.Result curl(DockerHost host, String... arguments) {
        var command = new ArrayList<>(List.of("curl", "--silent", "--show-error", "--fail-early", "--max-time", "5"));
        command.addAll(List.of(arguments));
        return host.run(command.toArray(String[]::new));
    }

    private String docker(String... arguments) {
        return docker(manager, arguments).orFail().output().strip();
    }

    private Program.Result docker(DockerHost host, String... arguments) {
        var command = new ArrayList<>(
                List.of(EngineApiClients.NEWEST_CLI.toString(), "--host=unix://" + EngineApiClients.NODE_SOCKET));
        command.addAll(List.of(arguments));
        return host.run(command.toArray(String[]::new));
    }

    private String state() {
        return "\n" + docker(manager, "stack", "ps", "--no-trunc", "shop").output()
                + docker(manager, "service", "logs", "--tail", "10", "shop_proxy")
                        .output()
                + manager.logTail()
                + worker.logTail();
    }
}
