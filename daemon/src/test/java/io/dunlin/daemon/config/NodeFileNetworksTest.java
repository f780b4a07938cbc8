package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static io.dunlin.daemon.config.NodeFiles.SHORT;
import static io.dunlin.daemon.config.NodeFiles.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import org.junit.jupiter.api.Test;

/** Tests networks, endpoints and remotes in the configuration file. */
class NodeFileNetworksTest {
    @Test
    void aNetworkAndAnEndpointNeedOnlyAName() {
        var network = NodeFile.parse("node.yaml", SHORT + "networks: [{name: backend, endpoints: [{name: web}]}]")
                .networks()
                .getFirst();
        assertThat(network.spec()).isEqualTo(NetworkSpec.named("backend"));
        assertThat(network.endpoints().getFirst().spec().addresses()).isEmpty();
    }

    @Test
    void aNetworkMayBeInternal() {
        var plan = NodeFile.parse("node.yaml", GOOD.replace("mtu: 1450", "internal: true"));
        assertThat(plan.networks().getFirst().spec().isInternal()).isTrue();
        assertRejected(
                GOOD.replace("mtu: 1450", "internal: maybe"),
                "node.yaml:8: networks[0].internal: \"maybe\": expected true or false");
    }

    @Test
    void theMtuOfAnEncryptedNetworkLeavesRoomForIt() {
        assertRejected(
                GOOD.replace("mtu: 1450", "mtu: 1409").replace("plaintext", "encrypted"),
                "node.yaml:5: networks[0]: inner MTU 1409 does not fit: underlay 1500 − 92 leaves 1408");
    }

    @Test
    void anEndpointMayNameAProcessOrNothing() {
        assertThat(place("pid: 1234")).isEqualTo(new EndpointSpec.Place.NamespacePid(1234));
        assertThat(place("device: eth0")).isEqualTo(new EndpointSpec.Place.OwnNamespace());
    }

    private static EndpointSpec.Place place(String instead) {
        var plan = NodeFile.parse("node.yaml", GOOD.replace("namespace: /run/netns/web1, device: eth0", instead));
        return plan.networks().getFirst().endpoints().getFirst().spec().place();
    }

    @Test
    void subnetsOfDifferentNetworksMayOverlap() {
        var plan = NodeFile.parse("node.yaml", GOOD + "  - {name: other, vni: 5000, subnets: [10.0.0.0/24]}\n");

        assertThat(plan.networks()).hasSize(2);
    }

    @Test
    void refusesABadCidr() {
        assertRejected(
                GOOD.replace("10.0.0.0/24,", "10.0.0.0,"),
                "node.yaml:7: networks[0].subnets[0]: not a CIDR: \"10.0.0.0\" (like 10.0.0.0/24 or fd00::/64)");
        assertRejected(
                GOOD.replace("10.0.0.0/24,", "10.0.0.7/24,"),
                "node.yaml:7: networks[0].subnets[0]: 10.0.0.7/24 has host bits set: did you mean 10.0.0.0/24?");
    }

    @Test
    void refusesAnAddressTwice() {
        assertRejected(
                GOOD.replace("[10.0.0.3]", "[10.0.0.2]"),
                "node.yaml:12: networks[0].remotes[0]: address 10.0.0.2 of endpoint \"web.2\" is already used by endpoint \"web.1\"");
    }

    @Test
    void refusesANameTwice() {
        assertRejected(
                GOOD.replace("{name: web.2", "{name: web.1"),
                "node.yaml:12: networks[0].remotes[0]: endpoint \"web.1\" is already defined in network \"backend\""
                        + " (node.yaml:10: networks[0].endpoints[0]): use a unique name");
        assertRejected(
                GOOD.replace("{name: web.2", "{name: WEB.1"),
                "node.yaml:12: networks[0].remotes[0]: endpoint \"WEB.1\" is already defined in network \"backend\" (\"web.1\","
                        + " node.yaml:10: networks[0].endpoints[0]): use a unique name (names are case-insensitive)");
        assertRejected(
                GOOD + "  - {name: backend, vni: 5000, subnets: [10.9.0.0/24]}\n",
                "node.yaml:13: networks[1]: network \"backend\" is already defined (node.yaml:5: networks[0]): use a unique name");
    }

    @Test
    void refusesAVniTwice() {
        assertRejected(
                GOOD + "  - {name: other, vni: 4096, subnets: [10.9.0.0/24]}\n",
                "node.yaml:13: networks[1]: VNI 4096 of network \"other\" is already used by network \"backend\": use a unique VNI");
    }

    @Test
    void refusesADeviceTwiceInOneNamespace() {
        assertRejected(
                GOOD
                        + "  - {name: other, vni: 5000, subnets: [10.9.0.0/24], endpoints: [{name: x, addresses: [10.9.0.2],"
                        + " namespace: /run/netns/web1, device: eth0}]}\n",
                "node.yaml:13: networks[1].endpoints[0]: device eth0 in namespace /run/netns/web1 is already used by endpoint \"web.1\":"
                        + " set a different \"device\" for one of them");
    }

    @Test
    void refusesAddressesThatNoEndpointCanHave() {
        assertRejected(
                GOOD.replace("[10.0.0.3]", "[10.0.1.3]"),
                "node.yaml:12: networks[0].remotes[0]: address 10.0.1.3 is outside the subnets [10.0.0.0/24, fd00:a::/64] of network"
                        + " \"backend\"");
        assertRejected(
                GOOD.replace("[10.0.0.3]", "[10.0.0.1]"),
                "node.yaml:12: networks[0].remotes[0]: address 10.0.0.1 is the gateway of 10.0.0.0/24: endpoint addresses start at 10.0.0.2");
        assertRejected(
                GOOD.replace("[10.0.0.3]", "[10.0.0.255]"),
                "node.yaml:12: networks[0].remotes[0]: address 10.0.0.255 is the broadcast address of 10.0.0.0/24, which no endpoint"
                        + " can have");
        assertRejected(
                GOOD.replace("[10.0.0.3]", "[]"),
                "node.yaml:12: networks[0].remotes[0]: endpoint \"web.2\" has no address (e.g. addresses: [10.0.0.2])");
    }

    @Test
    void refusesASubnetWithTheUnderlaysAddress() {
        assertRejected(
                GOOD.replace("10.0.0.0/24", "192.168.39.0/24"),
                "node.yaml:5: networks[0]: subnet 192.168.39.0/24 contains the data-path address 192.168.39.1: overlay and underlay addresses must not overlap");
    }

    @Test
    void refusesAnMtuThatDoesNotFit() {
        assertRejected(
                GOOD.replace("mtu: 1450", "mtu: 1500"),
                "node.yaml:5: networks[0]: inner MTU 1500 does not fit: underlay 1500 − 50 leaves 1450");
        assertRejected(
                GOOD.replace("mtu: 1450", "").replace("mtu: 1500", "mtu: 1300"),
                "node.yaml:5: networks[0]: underlay MTU 1300 − 50 leaves 1250, less than the 1280 that IPv6 (fd00:a::/64) needs");
    }

    @Test
    void refusesARouteWithoutAnAddressOfItsVersion() {
        assertRejected(
                GOOD.replace("routes: [0.0.0.0/0]", "routes: [\"::/0\"]").replace(", \"fd00:a::2\"]", "]"),
                "node.yaml:10: networks[0].endpoints[0]: route ::/0 needs an IPv6 address, but endpoint \"web.1\" has [10.0.0.2]");
    }

    @Test
    void refusesTheNodesOwnVtep() {
        assertRejected(
                GOOD.replace("vtep: 192.168.39.2", "vtep: 192.168.39.1"),
                "node.yaml:12: networks[0].remotes[0]: VTEP 192.168.39.1 is this node's own data-path address: list the endpoint under \"endpoints\", or specify the VTEP of its host");
        assertRejected(
                GOOD.replace("vtep: 192.168.39.2", "vtep: \"fd00:39::2\""),
                "node.yaml:12: networks[0].remotes[0]: VTEP fd00:39::2 cannot be reached from the data-path address 192.168.39.1:"
                        + " both must be IPv4 or both IPv6");
    }

    @Test
    void refusesTwoNamespacesForOneEndpoint() {
        assertRejected(
                GOOD.replace("device: eth0", "pid: 12"),
                "node.yaml:10: networks[0].endpoints[0]: \"namespace\" and \"pid\" are mutually exclusive: remove one of them");
    }
}
