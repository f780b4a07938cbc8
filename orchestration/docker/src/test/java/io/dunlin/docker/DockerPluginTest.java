package io.dunlin.docker;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervised;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends scripted Docker plugin requests to a node that has no networks. {@code DockerNamespaceTest} uses the real
 * daemon.
 */
class DockerPluginTest {
    private static final String ID = "8d9bd07c7be4";

    @TempDir
    private Path directory;

    private FakeDaemon daemon;
    private DockerPlugin plugin;

    /** A cluster in which no network can be joined. */
    private static final Participation NOWHERE = new Participation() {
        @Override
        public OverlayNetwork join(NetworkSpec network) throws IOException {
            throw new IOException("network " + network.name() + " with " + network.subnets() + " cannot be had");
        }

        @Override
        public void leave(String network) {
            throw new UnsupportedOperationException("network " + network + " cannot be left");
        }
    };

    @BeforeEach
    void start() throws IOException {
        daemon = new FakeDaemon(directory);
        daemon.answers.put("/networks/" + ID, "{\"Name\":\"backend\",\"Containers\":{}}");
        plugin = open();
    }

    private DockerPlugin open() throws IOException {
        return DockerPlugin.start(
                NOWHERE, directory, directory.resolve("state").resolve("docker.json"), new Random(1), _ -> {});
    }

    @AfterEach
    void stop() throws IOException {
        plugin.close();
        daemon.close();
    }

    private Path socket() {
        return directory.resolve("docker/plugins/dunlin.sock");
    }

    private String say(String request) throws IOException {
        try (var connection = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            connection.connect(UnixDomainSocketAddress.of(socket()));
            connection.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)));
            connection.shutdownOutput(); // so that the server does not wait for the rest of an incomplete request
            return new String(Channels.newInputStream(connection).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private JsonNode call(String name, String body) throws IOException {
        String answer =
                say("POST /" + name + " HTTP/1.1\r\nHost: \r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        assertThat(answer).startsWith("HTTP/1.1 200 OK\r\n");
        return new JsonMapper().readTree(answer.substring(answer.indexOf("\r\n\r\n")));
    }

    @Test
    void itsLoopsBelongToTheNodesSupervisorAndEndWithThePlugin() throws IOException {
        record Supervising(Supervisor supervisor) implements Participation, Supervised {
            @Override
            public OverlayNetwork join(NetworkSpec network) throws IOException {
                return NOWHERE.join(network);
            }

            @Override
            public void leave(String network) {}
        }
        var supervisor = Supervisor.standalone();
        plugin.close();
        plugin = DockerPlugin.start(
                new Supervising(supervisor), directory, directory.resolve("other.json"), new Random(1), _ -> {});
        assertThat(supervisor.loops()).extracting(Loop::name).contains("docker", "docker-orphan-cleanup");

        supervisor.loops().forEach(loop -> loop.inject(new AssertionError("injected")));
        assertThat(call("Plugin.Activate", "").has("Implements")).isTrue();

        plugin.close();
        await(() -> supervisor.loops().isEmpty());
    }

    @Test
    void isBothDrivers() throws IOException {
        assertThat(call("Plugin.Activate", "").path("Implements").toString())
                .isEqualTo("[\"NetworkDriver\",\"IpamDriver\"]");
        assertThat(call("NetworkDriver.GetCapabilities", "{}").path("Scope").asText())
                .isEqualTo("local");
        assertThat(call("IpamDriver.GetDefaultAddressSpaces", "")
                        .path("LocalDefaultAddressSpace")
                        .asText())
                .isEqualTo("dunlin");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void socketIsOwnerOnlyAndALiveOneIsNotReplaced() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket())))
                .isEqualTo("rw-------");
        assertThatThrownBy(this::open).hasMessageContaining("a running node listens on the plugin socket " + socket());
        assertThat(call("Plugin.Activate", "").has("Implements")).isTrue();
    }

    @Test
    void rejectsMalformedRequestsAndKeepsServing() throws IOException {
        assertThat(say("POST /NetworkDriver.Join HTTP/1.1\r\nContent-Length: 3\r\n\r\n{\"a"))
                .startsWith("HTTP/1.1 400 ");
        assertThat(say("POST /NetworkDriver.Join HTTP/1.1\r\nContent-Length: 999999999\r\n\r\n"))
                .doesNotContain("200");
        assertThat(say("POST /NetworkDriver.Dance HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404 ");
        assertThat(say("hello\n")).startsWith("HTTP/1.1 400 ");
        assertThat(call("NetworkDriver.DeleteNetwork", "{\"NetworkID\":\"nobody's\",\"New\":1}"))
                .isEmpty();
    }

    @Test
    void aPoolWithoutASubnetIsFoundAgainByItsGateway() throws IOException {
        JsonNode pool = call("IpamDriver.RequestPool", "{\"AddressSpace\":\"dunlin\"}");
        String gateway = pool.path("Data").path("com.docker.network.gateway").asText();
        assertThat(pool.path("Pool").asText()).isEqualTo("0.0.0.0/0");
        assertThat(gateway)
                .matches("0\\.\\d+\\.\\d+\\.\\d+/0")
                .startsWith(pool.path("PoolID").asText());

        create("dunlin", pool.path("Pool").asText(), gateway);
        JsonNode refused = call(
                "IpamDriver.RequestAddress",
                "{\"PoolID\":\"" + pool.path("PoolID").asText() + "\"}");
        assertThat(refused.path("Error").asText()).isEqualTo("network backend with [] cannot be had");
    }

    @Test
    void userSpecifiedSubnetIsUsedForTheNetwork() throws IOException {
        JsonNode pool = call("IpamDriver.RequestPool", "{\"Pool\":\"10.5.0.0/24\"}");
        assertThat(pool.path("Pool").asText()).isEqualTo("10.5.0.0/24");
        assertThat(pool.path("Data").path("com.docker.network.gateway").asText())
                .isEqualTo("10.5.0.1/24");
        assertThat(call("IpamDriver.RequestAddress", "{\"PoolID\":\"10.5.0.0/24\",\"Address\":\"10.5.0.1\"}")
                        .path("Address")
                        .asText())
                .isEqualTo("10.5.0.1/24");
        assertThat(call("IpamDriver.RequestAddress", "{\"PoolID\":\"10.5.0.0/24\",\"Address\":\"10.5.0.9\"}")
                        .path("Error")
                        .asText())
                .contains("only the gateway 10.5.0.1 can be specified");

        create("dunlin", "10.5.0.0/24", "10.5.0.1/24");
        assertThat(call("IpamDriver.RequestAddress", "{\"PoolID\":\"10.5.0.0/24\"}")
                        .path("Error")
                        .asText())
                .isEqualTo("network backend with [10.5.0.0/24] cannot be had");
    }

    @Test
    void anUnexpectedFailureIsAnsweredAsWell() throws IOException {
        create("dunlin", "10.5.0.0/24", "10.5.0.1/24");
        // makes the plugin look up the network's name
        call("IpamDriver.RequestAddress", "{\"PoolID\":\"10.5.0.0/24\"}");

        assertThat(call("NetworkDriver.DeleteNetwork", "{\"NetworkID\":\"" + ID + "\"}")
                        .path("Err")
                        .asText())
                .isEqualTo("network backend cannot be left");
    }

    private JsonNode create(String space, String pool, String gateway) throws IOException {
        return call(
                "NetworkDriver.CreateNetwork",
                "{\"NetworkID\":\"%s\",\"IPv4Data\":[{\"AddressSpace\":\"%s\",\"Pool\":\"%s\",\"Gateway\":\"%s\"}]}"
                        .formatted(ID, space, pool, gateway));
    }

    @Test
    void encryptedContradictsPlaintextWhateverItsValue() throws IOException {
        String request = """
                {"NetworkID": "n1", "IPv4Data": [{"AddressSpace": "dunlin", "Pool": "10.5.0.0/24"}],
                 "Options": {"com.docker.network.generic": {"encrypted": "false", "plaintext": ""}}}""";

        assertThat(call("NetworkDriver.CreateNetwork", request).path("Err").asText())
                .contains("contradicts --opt plaintext");
    }

    @Test
    void errorsNameTheUnsupportedOption() throws IOException {
        assertThat(create("LocalDefault", "172.18.0.0/16", "172.18.0.1/16")
                        .path("Err")
                        .asText())
                .contains("--ipam-driver dunlin");
        assertThat(call("IpamDriver.RequestPool", "{\"V6\":true}").path("Error").asText())
                .contains("omit --ipv6");
        assertThat(call("IpamDriver.RequestPool", "{\"Pool\":\"10.5.0.0/24\",\"SubPool\":\"10.5.0.0/26\"}")
                        .path("Error")
                        .asText())
                .contains("omit --ip-range");
        assertThat(call("IpamDriver.RequestAddress", "{\"PoolID\":\"0.1.2.3\"}")
                        .path("Error")
                        .asText())
                .contains("remove it with docker network rm");
        assertThat(call("NetworkDriver.Join", "{\"EndpointID\":\"lost\"}")
                        .path("Err")
                        .asText())
                .contains("start the container again");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void restoresItsNetworksAndRejectsANewerStateFile() throws IOException {
        create("dunlin", "10.5.0.0/24", "10.5.0.1/24");
        plugin.close();
        plugin = open();
        assertThat(call("IpamDriver.RequestAddress", "{\"PoolID\":\"10.5.0.0/24\"}")
                        .path("Error")
                        .asText())
                .startsWith("network backend");

        plugin.close();
        Path file = directory.resolve("state").resolve("docker.json");
        Files.writeString(file, Files.readString(file).replace("\"version\":2", "\"version\":3"));
        assertThatThrownBy(this::open).hasMessageContaining("unsupported format version 3");
        Files.writeString(file, "{\"version\":1,\"attachments\":[{\"addresses\":[\"x\"]}]}");
        assertThatThrownBy(this::open).isInstanceOf(IOException.class).hasMessageContaining(file + " is corrupt");
        Files.writeString(file, "{");
        assertThatThrownBy(this::open).isInstanceOf(IOException.class).hasMessageContaining(file + " is corrupt");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThatThrownBy(this::open).hasMessageContaining(file + ": mode rw-rw-rw-");
        Files.delete(file);
        plugin = open();
    }
}
