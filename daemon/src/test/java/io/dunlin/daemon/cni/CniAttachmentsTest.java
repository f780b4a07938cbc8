package io.dunlin.daemon.cni;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.desired.PlanRules;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.local.PrivateFile;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests how a node handles CNI attachments that it cannot set up. None of these containers has a namespace. */
class CniAttachmentsTest extends NodeUnderControl {
    private final List<String> lines = new ArrayList<>();
    private NetworkReconciler networks;

    @BeforeEach
    void keep() {
        networks = new NetworkReconciler(node, new PlanRules(file).initialState(), upkeep, lines::add);
    }

    private CniAttachment attachment(Path namespace) {
        return attachment("web", "0123", namespace, List.of());
    }

    private CniAttachment attachment(String name, String container, Path namespace, List<PublishedPort> ports) {
        var endpoint = JsonNodeFactory.instance
                .objectNode()
                .put("name", name)
                .put("namespace", namespace.toString())
                .put("device", "eth0")
                .put("gateway", false);
        return new CniAttachment(
                "backend",
                container,
                "backend",
                false,
                endpoint,
                1,
                ports,
                true,
                EndpointOptions.DEFAULT.sendRate(8_000).receiveRate(9_000),
                null);
    }

    private CniState state() throws IOException {
        return new CniState(directory.resolve("cni.json"));
    }

    @Test
    void theLastContainerLeavesANetworkThatACommandMade() throws IOException {
        CniAttachment web = attachment(directory.resolve("none"));
        CniState state = state();
        state.add(web);
        var _ = networks.change(wanted -> wanted.create(
                        NetworkSpec.named("backend").subnet("10.0.0.0/24"))
                .attach(
                        "backend",
                        new DesiredNetwork.Endpoint(
                                Origin.COMMAND, web.spec(), null, Map.of(), true, List.of(), EndpointOptions.DEFAULT)));

        new CniAttachments(networks, JoinPolicy.STATIC, state).remove("backend", "0123", "eth0");

        assertThat(networks.wanted().network("backend").orElseThrow().endpoints())
                .isEmpty();
        assertThat(state().all()).isEmpty();
    }

    @Test
    void aNodeStartsWhereItsFileCannotBeWritten() throws IOException {
        CniAttachment web = attachment(directory.resolve("none"));
        CniState state = state();
        state.add(web);
        Files.createDirectories(directory.resolve("cni.json.new").resolve("in the way"));

        new CniAttachments(networks, JoinPolicy.STATIC, state).restore(lines::add);

        assertThat(lines).singleElement().asString().contains("cannot write " + directory.resolve("cni.json"));
        assertThat(networks.wanted().networks()).isEmpty();
        assertThatThrownBy(() -> state.add(web)).isInstanceOf(IOException.class);
        assertThat(state.all()).isEmpty();
    }

    @Test
    void garbageCollectionContinuesAfterAFailure() throws IOException {
        CniState state = state();
        state.add(attachment("web", "0123", directory.resolve("none"), List.of()));
        state.add(attachment("db", "4567", directory.resolve("none"), List.of()));
        Files.createDirectories(directory.resolve("cni.json.new").resolve("in the way"));

        assertThatThrownBy(() ->
                        new CniAttachments(networks, JoinPolicy.STATIC, state).collectGarbage("backend", List.of()))
                .hasMessageContainingAll("container 0123: cannot write", "container 4567: cannot write");
        assertThat(state.all()).isEmpty();
    }

    @Test
    void storesTheRates() throws IOException {
        state().add(attachment(directory.resolve("none")));

        assertThat(state().all().getFirst().rates())
                .isEqualTo(EndpointOptions.DEFAULT.sendRate(8_000).receiveRate(9_000));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void aNetworkThatIsCreatedAgainAfterARestartKeepsItsEgressRules() throws IOException {
        Path namespace = Files.createFile(directory.resolve("namespace"));
        GatewayRules rules = GatewayRules.DEFAULT.allow(List.of());
        var stored = attachment(namespace).egress(rules).toJson();
        stored.put("inode", (Long) Files.getAttribute(namespace, "unix:ino")).put("persistent", false);
        state().add(CniAttachment.of(stored));

        new CniAttachments(networks, JoinPolicy.STATIC, state()).restore(lines::add);

        assertThat(networks.network("backend").orElseThrow().options().egress()).contains(rules);
    }

    @Test
    void storesThePortsOfAPodWithTheLongestName() throws IOException {
        List<PublishedPort> ports = PublishedPort.parse("published=[fd00::1]:53,target=5353,protocol=udp,mode=host");
        state().add(attachment("a".repeat(63), "0123", directory.resolve("none"), ports));

        CniAttachment stored = state().all().getFirst();

        assertThat(stored.ports()).isEqualTo(ports);
        assertThat(stored.spec().service()).startsWith("ports-of-").hasSizeLessThan(64);
    }

    @Test
    void theNetworksOfAFileInVersionOneBecomeEncrypted() throws IOException {
        String stored = """
                {"version":1,"attachments":[{"configuration":"net","container":"0123","network":"backend","inode":7,
                "endpoint":{"name":"web","namespace":"/run/netns/web","device":"eth0","gateway":true,"addresses":["10.0.0.2"]}}]}""";
        new PrivateFile(directory.resolve("cni.json"), 1024).write(stored.getBytes(StandardCharsets.UTF_8));

        CniAttachment web = state().all().getFirst();

        assertThat(web.networkSpec().isEncrypted()).isTrue();
        assertThat(web.hasLostDevice()).isFalse(); // Its device ended with the node, and must be created again.
        assertThat(web.matches("net", "0123", "eth0")).isTrue();
        assertThat(web.spec().addresses()).hasToString("[10.0.0.2]");
    }

    @Test
    void aReusedNamespacePathDoesNotInheritTheInterface() throws IOException {
        CniState state = state();
        state.add(attachment(Files.createFile(directory.resolve("reused"))));

        new CniAttachments(networks, JoinPolicy.STATIC, state).restore(lines::add);

        assertThat(networks.wanted().networks()).isEmpty();
        assertThat(state().all()).isEmpty();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void namesTheFileThatItCannotRead() throws IOException {
        Path readable = Files.writeString(directory.resolve("cni.json"), "{}");
        Files.setPosixFilePermissions(readable, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() ->
                        new CniRuntimes(directory).startSession(node, JoinPolicy.STATIC, networks, file, lines::add))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("cannot load CNI state from " + readable + ": mode rw-r--r--");
    }
}
