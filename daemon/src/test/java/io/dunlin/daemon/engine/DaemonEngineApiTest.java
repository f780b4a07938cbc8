package io.dunlin.daemon.engine;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.Daemon;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.request.NodeRequests.GetEngineApi;
import io.dunlin.daemon.api.request.SwarmRequests.GetJoinToken;
import io.dunlin.daemon.config.EngineApiSetting;
import io.dunlin.daemon.lifecycle.NodeHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs daemons on the loopback interface, and manages their swarm through their Engine API sockets. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DaemonEngineApiTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final List<String> log = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    private record Reply(int status, JsonNode json) {
        String text(String pointer) {
            return json.at(pointer).asText();
        }

        void assertRefused(int expected, String message) {
            assertThat(text("/message")).contains(message);
            assertThat(status).isEqualTo(expected);
        }

        Reply ok() {
            assertThat(status).as("%s", json).isEqualTo(200);
            return this;
        }
    }

    private Path socket(int host) {
        return directory.resolve("engine" + host).resolve("docker.sock");
    }

    private Path control(int host) {
        return directory.resolve(host + ".sock");
    }

    private NodeHost newHost(int host) {
        return new NodeHost(
                "host" + host,
                Optional.empty(),
                UnaryOperator.identity(),
                directory.resolve("state" + host),
                control(host),
                false,
                log::add);
    }

    private NodeHost start(int host) throws IOException {
        NodeHost started = newHost(host);
        started.openEngineApi(EngineApiSetting.parse(socket(host).toString()), Optional.empty());
        var _ = started.start(Optional.empty());
        return started;
    }

    private Reply send(int host, String line, String body) {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket(host)))) {
            String request =
                    line + " HTTP/1.1\r\nHost: docker\r\nConnection: close\r\nContent-Type: application/json\r\n"
                            + "Content-Length: " + body.length() + "\r\n\r\n" + body;
            Channels.newOutputStream(channel).write(request.getBytes(StandardCharsets.UTF_8));
            String answer = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
            return new Reply(
                    Integer.parseInt(answer.substring(9, 12)),
                    JSON.readTree(answer.substring(answer.indexOf("\r\n\r\n"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Reply get(int host, String path) {
        return send(host, "GET " + path, "");
    }

    private static String addresses(int host) {
        return "\"ListenAddr\": \"127.0.98.%d:2377\", \"AdvertiseAddr\": \"127.0.98.%<d:2377\"".formatted(host);
    }

    private Reply update(String query, String spec) {
        return send(1, "POST /swarm/update?version=" + get(1, "/swarm").text("/Version/Index") + query, spec);
    }

    private Reply join(String token) {
        return send(2, "POST /swarm/join", """
                {%s, "RemoteAddrs": ["127.0.98.1:2377"], "JoinToken": "%s"}""".formatted(addresses(2), token));
    }

    private EngineApiReply reported(int host) throws IOException {
        try (var client = ControlClient.connect(control(host))) {
            return client.send(new GetEngineApi());
        }
    }

    @Tag("slow")
    @Test
    void oneSocketServesTheWholeLifeOfAMembership() throws IOException {
        try (var _ = start(1);
                var _ = start(2)) {
            assertThat(reported(1).socket()).isEqualTo(socket(1).toString());
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket(1))))
                    .isEqualTo("rw-------");
            assertThat(get(1, "/info").text("/Swarm/LocalNodeState")).isEqualTo("inactive");
            get(1, "/nodes").assertRefused(503, "Use \"docker swarm init\"");
            send(1, "POST /swarm/leave", "").assertRefused(503, "not part of a swarm");
            send(1, "POST /swarm/init", "{\"AdvertiseAddr\": \"nosuch0\"}").assertRefused(400, "nosuch0");

            String id = send(1, "POST /swarm/init", """
                    {%s, "DefaultAddrPool": ["10.20.0.0/16"], "SubnetSize": 26, "DataPathPort": 4790, "Availability": "drain",
                     "Spec": {"Dispatcher": {"HeartbeatPeriod": 30000000000}, "CAConfig": {"NodeCertExpiry": 7200000000000}}}""".formatted(addresses(1)))
                    .ok()
                    .text("");
            Reply swarm = get(1, "/swarm").ok();
            assertThat(List.of("/DefaultAddrPool/0", "/SubnetSize", "/DataPathPort", "/Spec/CAConfig/NodeCertExpiry"))
                    .map(swarm::text)
                    .containsExactly("10.20.0.0/16", "26", "4790", "7200000000000");
            assertThat(swarm.text("/Spec/Dispatcher/HeartbeatPeriod")).isEqualTo("30000000000");
            assertThat(get(1, "/nodes/" + id).text("/Spec/Availability")).isEqualTo("drain");
            assertThat(get(1, "/info").json().toString()).contains(id).doesNotContain("SWMTKN");
            send(1, "POST /swarm/init", "{}").assertRefused(503, "already part of a swarm");

            String token = rotateWorkerToken(swarm);
            assertThat(join(swarm.text("/JoinTokens/Worker")).status()).isNotEqualTo(200);
            join(token).ok();
            join(token).assertRefused(503, "already part of a swarm");
            get(2, "/swarm").assertRefused(503, "Worker nodes can't be used");
            assertThat(get(2, "/info").text("/Swarm/RemoteManagers/0/NodeID")).isEqualTo(id);

            rotateRoot(swarm.text("/TLSInfo/CertIssuerPublicKey"));

            send(2, "POST /swarm/leave", "").ok();
            assertThat(get(2, "/info").text("/Swarm/LocalNodeState")).isEqualTo("inactive");
            assertThat(send(1, "POST /swarm/init", "{\"ForceNewCluster\": true}")
                            .ok()
                            .text(""))
                    .isEqualTo(id);
            send(1, "POST /swarm/leave", "").assertRefused(503, "Removing the last manager");
            send(1, "POST /swarm/leave?force=1", "").ok();
            get(1, "/swarm").assertRefused(503, "not a swarm manager");
        }
        assertThat(socket(1)).doesNotExist();
        assertThat(socket(1).getParent()).isDirectory();
    }

    /** Sends back the spec that was read, as Docker's client does, and returns the new token. */
    private String rotateWorkerToken(Reply before) throws IOException {
        update("&rotateWorkerToken=true", before.json().path("Spec").toString()).ok();
        Reply after = get(1, "/swarm");
        assertThat(after.text("/JoinTokens/Manager")).isEqualTo(before.text("/JoinTokens/Manager"));
        assertThat(send(1, "POST /swarm/update?version=" + before.text("/Version/Index"), "{}")
                        .text("/message"))
                .contains("update out of sequence");
        try (var client = ControlClient.connect(control(1))) {
            assertThat(client.send(new GetJoinToken("worker", false)).token())
                    .isEqualTo(after.text("/JoinTokens/Worker"))
                    .isNotEqualTo(before.text("/JoinTokens/Worker"));
        }
        return after.text("/JoinTokens/Worker");
    }

    private void rotateRoot(String oldKey) {
        update("", "{\"CAConfig\": {\"ForceRotate\": 1}}").ok();
        await(() -> !get(1, "/swarm").ok().json().path("RootRotationInProgress").asBoolean());
        JsonNode tls = get(1, "/swarm").json().path("TLSInfo");
        assertThat(tls.path("CertIssuerPublicKey").asText()).isNotEmpty().isNotEqualTo(oldKey);
        assertThat(get(1, "/nodes").json().findValues("TLSInfo")).containsExactly(tls, tls);
    }

    @Test
    void aTakenSocketIsAnErrorOnlyIfTheUserAskedForIt() throws IOException {
        try (var _ = start(1);
                NodeHost second = newHost(2)) {
            assertThatThrownBy(() -> second.openEngineApi(
                            EngineApiSetting.parse(socket(1).toString()), Optional.empty()))
                    .hasMessageContainingAll("a running node listens", socket(1).toString());

            second.openEngineApi(
                    new EngineApiSetting(true, Optional.of(socket(1)), false, Optional.empty()), Optional.empty());
            var _ = second.start(Optional.empty());

            assertThat(log)
                    .filteredOn(line -> line.contains("without an Engine API socket"))
                    .hasSize(1);
            assertThat(reported(2).socket()).isNull();
            assertThat(reported(2).reason()).contains("a running node listens");
            get(1, "/version").ok();
        }
    }

    @Test
    void anEmbeddedDaemonServesTheSocketOnlyIfItsFileSaysSo() throws IOException {
        String yaml = "node: host1\ndataPath: {address: 127.0.98.1, mtu: 1500, socket: portable}\ncontrol: "
                + control(1) + "\n";
        Path file = Files.writeString(directory.resolve("node.yaml"), yaml);
        try (var _ = Daemon.start(file, directory.resolve("state"), log::add)) {
            assertThat(reported(1).socket()).isNull();
        }
        Files.writeString(file, yaml + "engineApi: " + socket(1) + "\n");
        try (var _ = Daemon.start(file, directory.resolve("state"), log::add)) {
            assertThat(get(1, "/info").text("/Swarm/LocalNodeState")).isEqualTo("inactive");
        }
    }

    @Test
    void aGroupCanBeGivenAccessToTheSocket() throws IOException {
        Path socket = directory.resolve("shared/docker.sock");
        // Only root can give a file to a group of which it is no member.
        int own = (Integer) Files.getAttribute(directory, "unix:gid");
        int group = own == 0 ? 4242 : own;
        try (NodeHost host = newHost(1)) {
            assertThatThrownBy(() ->
                            host.openEngineApi(EngineApiSetting.parse(socket + ",group=no-such"), Optional.empty()))
                    .hasMessageContaining("group \"no-such\" does not exist");

            host.openEngineApi(EngineApiSetting.parse(socket + ",group=" + group), Optional.empty());

            for (Path file : List.of(socket, directory.resolve("shared"))) {
                assertThat(Files.getAttribute(file, "unix:gid")).isEqualTo(group);
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .isEqualTo(file.equals(socket) ? "rw-rw----" : "rwx--x---");
            }
            // The temporary directory is private.
            assertThat(log).anyMatch(line -> line.endsWith("let it enter " + directory));
        }
        assertThat(EngineApiSetting.parse("group=docker"))
                .isEqualTo(new EngineApiSetting(true, Optional.empty(), true, Optional.of("docker")));
        assertThatThrownBy(() -> EngineApiSetting.parse("false,group=docker")).hasMessageContaining("group=NAME");
    }

    @Test
    void aLinkToTheOwnSocketIsNotTakenForAnEngine() throws IOException {
        Files.createSymbolicLink(directory.resolve("docker.sock"), socket(1));
        try (NodeHost host = newHost(1)) {
            host.openEngineApi(EngineApiSetting.parse(socket(1).toString()), Optional.of(directory));
            var _ = host.start(Optional.empty());

            get(1, "/containers/json").assertRefused(503, "needs a container engine");
        }
    }

    @Test
    void aDeletedSocketIsAProblemOfTheNode() throws IOException {
        try (var host = start(1)) {
            send(1, "POST /swarm/init", "{" + addresses(1) + "}").ok();
            var health = host.running().orElseThrow().health();
            assertThat(health.problems()).noneMatch(each -> each.subject().equals("Engine API socket"));

            Files.delete(socket(1));

            assertThat(health.problems()).anyMatch(each -> each.detail().startsWith(socket(1) + " has been deleted"));
        }
    }
}
