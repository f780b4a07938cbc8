package io.dunlin.interop.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.firewall.EchoPeer.Api;
import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.NamespaceLab;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tries every way between a JVM and the host's network, with every kind of socket. The server runs on the first host,
 * another member on the second, and a JVM without the agent on the third. Each kind of socket has its own port, counted
 * from a base.
 */
@Tag("slow")
class HostFirewallNamespaceTest {
    private static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n";
    private static final List<Api> TCP = List.of(Api.SOCKET, Api.CHANNEL, Api.ASYNCHRONOUS);
    private static final String ANY = "0.0.0.0";
    private static final int WILDCARD_PORTS = 7000;
    private static final int BOUND_PORTS = 7010;
    private static final int OPEN_PORTS = 7020;

    @RegisterExtension
    final Lab lab = new Lab();

    private Host first;
    private Host second;
    private Host third;
    private Child stranger;

    @BeforeEach
    void createHosts() {
        first = lab.namespaceHost("h1");
        second = lab.namespaceHost("h2");
        third = lab.namespaceHost("h3");
        stranger = third.java(EchoPeer.class).start();
    }

    @Test
    void aPrivateJvmIsReachableOnlyThroughTheOverlayLoopbackAndOpenPorts() {
        lab.namespaces().ip("h1", "address", "add", "fd39::1/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        lab.namespaces().ip("h2", "address", "add", "fd39::2/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        lab.namespaces().ip("h1", "link", "add", "eth1", "up", "type", "veth", "peer", "name", "eth2");
        lab.namespaces().ip("h1", "link", "set", "eth2", "up");
        lab.namespaces().ip("h1", "address", "add", "172.31.0.1/24", "dev", "eth1");
        lab.namespaces().ip("h2", "route", "add", "172.31.0.1", "via", first.address());
        Child neighbor = first.java(EchoPeer.class).start();
        Child server = member(first, "name=server,host-port=7020,host-port=7021,host-port=7022,host-port=7023");
        Child client = member(second, "name=client");
        assertThat(each("listen", server, ANY, WILDCARD_PORTS))
                .allMatch(local -> local.matches(".*/[0.:\\[\\]]+:700\\d"));
        each("listen", server, first.address(), BOUND_PORTS);
        each("listen", server, ANY, OPEN_PORTS);

        assertThat(server.output().lines().filter(line -> line.contains("host-port")))
                .containsExactly(
                        "dunlin: port 7000 is private: probes and clients outside the overlay need host-port=7000");
        assertServed(client, "server", WILDCARD_PORTS);
        assertServed(neighbor, "127.0.0.1", WILDCARD_PORTS);
        assertServed(server, "127.0.0.1", WILDCARD_PORTS);
        assertServed(stranger, first.address(), OPEN_PORTS);
        assertNotServed(stranger, first.address(), WILDCARD_PORTS, "Connection refused");
        assertNotServed(stranger, first.address(), BOUND_PORTS, "closed");
        assertThat(ask(server, "interfaces")).isEqualTo("[dunlin0, lo]");
        for (Api api : TCP) {
            String local = ask(server, "listen " + api + " " + ANY + " 0");
            String port = local.substring(local.lastIndexOf(':') + 1);
            assertThat(ask(neighbor, "call SOCKET 127.0.0.1 " + port)).isEqualTo("served");
            assertThat(ask(client, "call SOCKET server " + port)).isEqualTo("served");
            assertThat(ask(stranger, "call SOCKET " + first.address() + " " + port))
                    .contains("Connection refused");
        }

        // The client's own host and outside destinations work, but the server's host does not, even on an open port.
        each("listen", stranger, ANY, WILDCARD_PORTS);
        assertServed(client, third.address(), WILDCARD_PORTS);
        assertServed(server, first.address(), OPEN_PORTS);
        for (String address : List.of(first.address(), "fd39::1", "172.31.0.1")) {
            assertThat(each("call", client, address, OPEN_PORTS))
                    .allMatch(result -> result.contains("that is the host of node server"));
        }
        assertThat(each("call", server, second.address(), OPEN_PORTS))
                .allMatch(result -> result.contains("that is the host of node client"));
        for (String group : List.of("239.1.2.3", "255.255.255.255", "192.168.39.255")) {
            assertThat(ask(client, "probe DATAGRAM " + group + " 7003")).contains("this program is private");
        }
        assertThat(warnings(client)).singleElement().asString().contains("refused to send to " + first.address());

        // A second JVM on the host has the same ports on the overlay, although loopback's are taken.
        Child twin = member(first, "name=twin");
        assertThat(each("listen", twin, ANY, WILDCARD_PORTS))
                .allMatch(local -> local.matches(".*/[0.:\\[\\]]+:700\\d"));
        assertServed(client, "twin", WILDCARD_PORTS);
        assertThat(warnings(twin)).hasSize(4).allMatch(line -> line.contains("localhost:700"));
    }

    @Test
    void rulesFromGossipApplyToClientsOnTheHostsNetwork() {
        Child neighbor = first.java(EchoPeer.class).start();
        Child server = member(first, "name=server,service=db,private=false");
        member(second, "name=client,private=false,state=" + second.directory().resolve("state"));
        each("listen", server, ANY, WILDCARD_PORTS);
        each("listen", server, first.address(), BOUND_PORTS);
        each("listen", server, ANY, OPEN_PORTS);
        for (int ports : List.of(WILDCARD_PORTS, BOUND_PORTS, OPEN_PORTS)) {
            assertThat(each("hold", stranger, first.address(), ports)).containsOnly("served");
        }

        String rules = "api,outside:7020-7021," + third.address() + ":7022-7023";
        second.overlayNode("service", "update", "db", "--allow-from", rules).run();

        for (int i = 0; i < 2 * TCP.size(); i++) {
            assertThat(ask(stranger, "await-close")).isEqualTo("closed");
        }
        TCP.forEach(_ -> assertThat(ask(stranger, "reuse")).isEqualTo("served"));
        assertNotServed(stranger, first.address(), WILDCARD_PORTS, "closed");
        assertNotServed(stranger, first.address(), BOUND_PORTS, "closed");
        assertServed(stranger, first.address(), OPEN_PORTS);
        assertServed(neighbor, "127.0.0.1", WILDCARD_PORTS);
        assertThat(first.overlayNode("service", "inspect", "db").run()).contains("8 denied");
        assertThat(warnings(server)).singleElement().asString().contains("add the rule outside:7000");

        each("listen", stranger, ANY, WILDCARD_PORTS);
        assertServed(server, third.address(), WILDCARD_PORTS);
    }

    /** Source NAT stands in for Istio's proxy, which dials the address that the client has called from 127.0.0.6. */
    @Test
    void aClientThatAProxyPassesOnFromLoopbackIsOutside() {
        Lab.assumeNamespaces("nft");
        String proxy = "table ip mesh { chain in { type nat hook input priority 100; ip saddr " + third.address()
                + " ip protocol tcp snat to 127.0.0.6; }; }";
        lab.namespaces().run("h1", "nft", proxy).orFail();
        lab.namespaces()
                .run("h1", "sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet")
                .orFail();
        Child server = member(
                first, "name=server,service=db,allow-from=outside:7020,host-port=7020,host-port=7021,host-port=7022");
        each("listen", server, first.address(), BOUND_PORTS);
        each("listen", server, ANY, OPEN_PORTS);

        assertNotServed(stranger, first.address(), BOUND_PORTS, "closed");
        assertThat(each("probe", stranger, first.address(), OPEN_PORTS)).startsWith("served", "closed", "closed");
        assertServed(first.java(EchoPeer.class).start(), "127.0.0.1", OPEN_PORTS);
        server.awaitLine("refused a client from the host's network, 127.0.0.6, on port 7010");
    }

    @Test
    void theRulesOfASwarmAlsoGuardTheOpenPortsOfAPrivateJvm() {
        second.overlayNode("run", "--name", "manager", "--state", "state")
                .start()
                .awaitLine("no node runs here yet");
        String init = second.overlayNode("swarm", "init", "--advertise-addr", second.address())
                .run();
        second.overlayNode("network", "create", "--attachable", "backend").run();
        second.overlayNode("service", "create", "--network", "backend", "db").run();
        Child server = first.java(EchoPeer.class)
                .agent("name=server,service=db,network=backend,host-port=7020,wait=90s,join=" + second.address()
                        + ",token-file=" + first.write("token", init))
                .start();
        each("listen", server, ANY, OPEN_PORTS);
        String target = " SOCKET " + first.address() + " 7020";
        assertThat(ask(stranger, "hold" + target)).isEqualTo("served");
        assertThat(ask(server, "call SOCKET " + second.address() + " 2377")).contains("the host of node manager");

        second.overlayNode("service", "update", "db", "--allow-from", "api").run();

        assertThat(ask(stranger, "await-close")).isEqualTo("closed");
        assertThat(ask(stranger, "call" + target)).isEqualTo("closed");
    }

    @Test
    void clearTextBetweenMembersIsReportedOnceAtBothEnds() {
        Child server = member(first, "name=server,private=false");
        Child client = member(second, "name=client,private=false");
        each("listen", server, ANY, WILDCARD_PORTS);
        assertServed(client, "server", WILDCARD_PORTS);
        assertServed(stranger, first.address(), WILDCARD_PORTS);
        assertThat(first.overlayNode("status").run()).doesNotContain("outside the overlay");

        assertServed(client, first.address(), WILDCARD_PORTS);

        assertThat(first.overlayNode("status").run()).contains("the host of node client, outside the overlay");
        assertThat(second.overlayNode("status").run()).contains("the host of node server, outside the overlay");
        assertThat(warnings(server)).singleElement().asString().contains("from " + second.address(), "private");
        assertThat(warnings(client)).singleElement().asString().contains("to " + first.address(), "private");
    }

    @Test
    void aMemberThatArrivesOnAnOpenPortIsReportedOnce() {
        Child server = member(first, "name=server,host-port=7020,host-port=7021,host-port=7022,host-port=7023");
        Child client = member(second, "name=client,private=false,kubernetes-domain=shop.svc.cluster.local");
        each("listen", server, ANY, OPEN_PORTS);
        assertServed(stranger, first.address(), OPEN_PORTS);
        assertServed(client, "server.shop.svc", OPEN_PORTS);
        assertThat(warnings(server)).isEmpty();

        assertServed(client, first.address(), OPEN_PORTS);

        server.awaitLine("the host of node client, arrived on host-port 7020 in clear text");
        assertThat(warnings(server)).hasSize(1);
    }

    @Test
    void aClientOnTheHostsNetworkCannotUseOverlayAddresses() {
        Child server = member(first, "name=server,private=false,subnet=10.9.0.0/24");
        String address = server.output().replaceFirst("(?s).*server is (\\S+) .*", "$1");
        lab.namespaces().ip("h1", "address", "add", address + "/24", "dev", NamespaceLab.UNDERLAY);
        lab.namespaces().ip("h3", "address", "add", "10.9.0.3/24", "dev", NamespaceLab.UNDERLAY);
        each("listen", server, ANY, WILDCARD_PORTS);

        assertServed(stranger, first.address(), WILDCARD_PORTS);
        assertNotServed(stranger, address, WILDCARD_PORTS, "closed");
    }

    @Test
    void aMissingKeyAndIgnoredSettingsAreReported() {
        Child server = first.java(EchoPeer.class)
                .agent("name=server")
                .options("-Ddunlin.encrypted=true")
                .environment("DUNLIN_KEY_FILE", "")
                .start();

        assertThat(server.awaitExit()).isEqualTo(2);
        assertThat(server.awaitLine("dunlin: error")).contains("keys create", "plaintext");
        assertThat(warnings(server))
                .satisfiesExactly(
                        line -> assertThat(line).contains("DUNLIN_KEY_FILE is empty"),
                        line -> assertThat(line).contains("dunlin.encrypted is ignored"));
    }

    private Child member(Host host, String options) {
        Child jvm = host.java(EchoPeer.class)
                .agent(options + ",network=backend,wait=90s,join=" + first.address() + ",key-file="
                        + host.write("key", KEY))
                .start();
        jvm.awaitLine("ready");
        return jvm;
    }

    private static String ask(Child peer, String command) {
        peer.send(command);
        return peer.awaitValue(command + " -> ");
    }

    /** Runs a command for each kind of socket, and returns the results. */
    private static List<String> each(String verb, Child peer, String host, int basePort) {
        var results = new ArrayList<String>();
        int port = basePort;
        for (Api api : Api.values()) {
            results.add(ask(peer, verb + " " + api + " " + host + " " + port++));
        }
        return results;
    }

    private static void assertServed(Child client, String host, int basePort) {
        assertThat(each("call", client, host, basePort)).containsOnly("served");
    }

    private static void assertNotServed(Child client, String host, int basePort, String tcpResult) {
        List<String> results = each("probe", client, host, basePort);
        assertThat(results.subList(0, TCP.size())).allMatch(result -> result.contains(tcpResult));
        assertThat(results.getLast()).contains("SocketTimeoutException");
    }

    private static Stream<String> warnings(Child jvm) {
        return jvm.output().lines().filter(line -> line.startsWith("dunlin: warning"));
    }
}
