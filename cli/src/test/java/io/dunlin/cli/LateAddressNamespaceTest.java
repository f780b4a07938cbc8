package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.NamespaceLab.SWITCH;
import static io.dunlin.testkit.NamespaceLab.UNDERLAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests swarm nodes whose host gets its address late, or on another interface. */
@Tag("slow")
class LateAddressNamespaceTest {
    private static final String WAITING = "is waiting for an address on interface " + UNDERLAY;
    private static final String WIRELESS = "wlan0";
    private static final String WIRELESS_ADDRESS = "192.168.39.102";

    private NamespaceLab lab;
    private Machine manager;
    private Machine worker;

    @TempDir
    private Path directory;

    @BeforeEach
    void setUp() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500);
        manager = new Machine(lab, directory, 1);
        worker = new Machine(lab, directory, 2);
    }

    @AfterEach
    void tearDown() {
        if (lab != null) {
            manager.kill();
            worker.kill();
            lab.close();
        }
    }

    private void formSwarm(String... joinOptions) throws IOException {
        manager.start();
        worker.start();
        manager.command("swarm", "init");
        Path token = Files.writeString(
                directory.resolve("token"), manager.command("swarm", "join-token", "--quiet", "worker"));
        var join = new ArrayList<>(List.of("swarm", "join", "--token-file", token.toString(), Machine.address(1)));
        join.addAll(List.of(joinOptions));
        worker.command(join.toArray(String[]::new));
        awaitWorkerAt(Machine.address(2));
    }

    private void unplug(Machine host) {
        lab.ip(host.name(), "address", "flush", "dev", UNDERLAY);
    }

    private void plug(Machine host, String address) {
        lab.ip(host.name(), "address", "add", address + "/24", "dev", UNDERLAY);
    }

    private void connectWireless() {
        String peer = lab.path(SWITCH).getFileName().toString();
        lab.ip(worker.name(), "link", "add", WIRELESS, "type", "veth", "peer", "name", "air", "netns", peer);
        lab.ip(SWITCH, "link", "set", "air", "master", "br0", "up");
        lab.ip(worker.name(), "address", "add", WIRELESS_ADDRESS + "/24", "dev", WIRELESS);
        lab.ip(worker.name(), "link", "set", WIRELESS, "up");
    }

    private static void awaitLog(Machine host, String text) {
        await(host::logTail, () -> host.logText().contains(text));
    }

    private void awaitWorkerAt(String address) {
        await(
                () -> manager.command("status") + worker.logTail(),
                () -> manager.command("status").contains(address + " ")
                        && Machine.succeeds("status", "--check", "--control", worker.socket() + ""));
    }

    @Test
    void aWorkerWaitsForItsAddressAndThenFollowsTheRouteToTheSwarm() throws IOException {
        formSwarm();
        worker.stop();
        unplug(worker);
        worker.launch(Map.of());
        awaitLog(worker, WAITING);
        assertThatThrownBy(() -> worker.command("status"))
                .hasMessageContaining("rejected the request: node h2 " + WAITING);

        lab.ip(worker.name(), "address", "add", "fd39::2/64", "dev", UNDERLAY); // SLAAC can be faster than DHCP.
        awaitLog(worker, "data path fd39::2 ");
        plug(worker, "192.168.39.22");
        awaitWorkerAt("192.168.39.22");

        unplug(worker);
        connectWireless();
        awaitWorkerAt(WIRELESS_ADDRESS);

        worker.stop();
        worker.start();
        awaitWorkerAt(WIRELESS_ADDRESS);

        plug(worker, Machine.address(2));
        awaitWorkerAt(Machine.address(2));
    }

    @Test
    void aWorkerKeepsToAChosenInterfaceUntilACommandChangesIt() throws IOException {
        formSwarm("--advertise-addr", UNDERLAY);
        worker.stop();
        unplug(worker);
        connectWireless();
        worker.launch(Map.of());
        awaitLog(worker, WAITING);

        worker.command("swarm", "join", "--advertise-addr", WIRELESS, Machine.address(1));
        awaitWorkerAt(WIRELESS_ADDRESS);
        assertThat(worker.logText()).containsOnlyOnce("data path " + WIRELESS_ADDRESS + " port");
    }

    @Test
    void listenersWaitForTheirAddresses() {
        manager.start();
        manager.command("swarm", "init", "--listen-addr", Machine.address(1));
        manager.stop();
        unplug(manager);
        manager.launch(Map.of(), "--metrics", "10.39.0.1:9323");
        awaitLog(manager, "waiting to listen on 10.39.0.1:9323");
        lab.ip(manager.name(), "link", "add", "metrics", "type", "bridge");
        lab.ip(manager.name(), "address", "add", "10.39.0.1/24", "dev", "metrics");
        awaitLog(manager, "waiting to listen on 192.168.39.1:2377");

        plug(manager, Machine.address(1));
        awaitLog(manager, "node h1 is ready");
        manager.command("network", "create", "backend");
    }
}
