package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.lb.FlowTimeouts;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the wire format of node, endpoint and service rows. The golden bytes were derived from the layouts in the
 * records' Javadoc, not from the encoder.
 */
class GossipedRecordsTest {
    /** Its flags are those that nodes of 0.8.0 set. */
    private static final String NODE =
            "03" + "12b5" + "02" + "04c0a82701" + "06fd000000000000000000000000000001" + "7fcafe01" + "a1";

    private static final String ORDINARY_NODE = "03" + "12b5" + "01" + "04c0a82701" + "7fcafe01" + "00";
    private static final String FREE_PORT_NODE =
            "03" + "12b5" + "01" + "0400000000" + "7fcafe01" + "02" + "b3b0" + "01" + "04c0a82701";
    private static final String ENDPOINT =
            "01" + "001000" + "02420a000002" + "02" + "040a000002" + "06fd00000a000000000000000000000002";

    private static final String ROLE = "03776562" + "02" + "01" + "00007530";
    private static final String NO_METADATA = "00" + "0000";
    private static final String NO_AGE = "000000000000";
    private static final String BACKEND = "02" + ENDPOINT.substring(2) + ROLE;
    private static final String FURTHER = "01" + "03617069" + "026431";
    private static final String CONTAINER = "03" + ENDPOINT.substring(2) + ROLE + FURTHER;
    private static final String SERVICE = "01" + "02" + "02" + "001000" + "018bcfe56800" + "026e31" + "03776562"
            + "02" + "040a000005" + "06fd00000a000000000000000000000005"
            + "02" + "06" + "0050" + "1f90" + "11" + "0035" + "0035"
            + "007270e0" + "00007530" + "0001d4c0" + "00002710" + "000493e0" + "00007530"
            + "01" + "1f90" + "000003e8" + "000000fa" + "02";

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    private static final NodeRecord NODE_RECORD = new NodeRecord(
            4789, List.of(IpAddress.parse("192.168.39.1"), IpAddress.parse("fd00::1")), 0x7fcafe01, null, null);
    private static final NodeRecord FREE_PORT_NODE_RECORD =
            NodeRecord.of(4789, IpAddress.parse("192.168.39.1"), 46_000, 0x7fcafe01);
    private static final EndpointRecord ENDPOINT_RECORD = new EndpointRecord(
            new Vni(4096),
            MacAddress.parse("02:42:0a:00:00:02").bits(),
            List.of(IpAddress.parse("10.0.0.2"), IpAddress.parse("fd00:a::2")));

    private static final EndpointRecord BACKEND_RECORD = new EndpointRecord(
            ENDPOINT_RECORD.vni(),
            ENDPOINT_RECORD.mac(),
            ENDPOINT_RECORD.addresses(),
            ServiceRole.of("web", 2).draining(Duration.ofSeconds(30)));
    private static final EndpointRecord CONTAINER_RECORD = new EndpointRecord(
            ENDPOINT_RECORD.vni(),
            ENDPOINT_RECORD.mac(),
            ENDPOINT_RECORD.addresses(),
            BACKEND_RECORD.role(),
            List.of("api"),
            "d1");
    private static final String UNKNOWN_RANK = "7f" + "00".repeat(12);
    private static final ServiceRecord SERVICE_RECORD = new ServiceRecord(
            new Vni(4096),
            ServiceSpec.named("web")
                    .vip("10.0.0.5")
                    .vip("fd00:a::5")
                    .port(ServicePort.parse("80:8080"))
                    .port(ServicePort.parse("53/udp"))
                    .strategy(Strategy.CLIENT_HASH)
                    .preferLocal()
                    .health(HealthCheck.tcp(8080)
                            .interval(Duration.ofSeconds(1))
                            .timeout(Duration.ofMillis(250))
                            .retries(2)),
            "n1",
            1_700_000_000_000L);

    @Test
    void matchesTheGoldenBytes() {
        assertThat(BACKEND_RECORD.encode()).isEqualTo(bytes(BACKEND));
        assertThat(EndpointRecord.decode(bytes(BACKEND))).contains(BACKEND_RECORD);
        assertThat(CONTAINER_RECORD.encode()).isEqualTo(bytes(CONTAINER));
        assertThat(EndpointRecord.decode(bytes(CONTAINER))).contains(CONTAINER_RECORD);
        assertThat(SERVICE_RECORD.encode()).isEqualTo(bytes(SERVICE));
        assertThat(ServiceRecord.decode(bytes(SERVICE))).contains(SERVICE_RECORD);
        assertThat(NodeRecord.decode(bytes(NODE))).contains(NODE_RECORD);
        assertThat(ENDPOINT_RECORD.encode()).isEqualTo(bytes(ENDPOINT));
        assertThat(EndpointRecord.decode(bytes(ENDPOINT))).contains(ENDPOINT_RECORD);
    }

    @Test
    void rejectsTruncatedInputAndTrailingBytes() {
        for (int length = 0; length < NODE.length(); length += 2) {
            assertThat(NodeRecord.decode(bytes(NODE.substring(0, length)))).isEmpty();
        }
        for (int length = 0; length < ENDPOINT.length(); length += 2) {
            assertThat(EndpointRecord.decode(bytes(ENDPOINT.substring(0, length))))
                    .isEmpty();
        }
        for (int length = 0; length < BACKEND.length(); length += 2) {
            assertThat(EndpointRecord.decode(bytes(BACKEND.substring(0, length))))
                    .isEmpty();
        }
        for (int length = 0; length < CONTAINER.length(); length += 2) {
            assertThat(EndpointRecord.decode(bytes(CONTAINER.substring(0, length))))
                    .isEmpty();
        }
        for (int length = 0; length < SERVICE.length(); length += 2) {
            assertThat(ServiceRecord.decode(bytes(SERVICE.substring(0, length))))
                    .isEmpty();
        }
        assertThat(EndpointRecord.decode(bytes(BACKEND + "00"))).isEmpty();
        assertThat(EndpointRecord.decode(bytes(CONTAINER + "00"))).isEmpty();
        assertThat(ServiceRecord.decode(bytes(SERVICE + "00"))).isEmpty();
        assertThat(NodeRecord.decode(bytes(NODE + "00"))).isEmpty();
        assertThat(NodeRecord.decode(bytes("02" + NODE.substring(2)))).isEmpty();
        assertThat(EndpointRecord.decode(bytes(ENDPOINT + "00"))).isEmpty();
    }

    @Test
    void aNodeRecordSaysWhetherTheNodeIsOnAFreePort() {
        var ordinary = NodeRecord.of(4789, IpAddress.parse("192.168.39.1"), 4789, 0x7fcafe01);
        assertThat(ordinary.encode()).isEqualTo(bytes(ORDINARY_NODE));
        assertThat(NodeRecord.decode(bytes(ORDINARY_NODE))).contains(ordinary);
        assertThat(FREE_PORT_NODE_RECORD.encode()).isEqualTo(bytes(FREE_PORT_NODE));
        assertThat(NodeRecord.decode(bytes(FREE_PORT_NODE))).contains(FREE_PORT_NODE_RECORD);

        for (int length = 0; length < FREE_PORT_NODE.length(); length += 2) {
            assertThat(NodeRecord.decode(bytes(FREE_PORT_NODE.substring(0, length))))
                    .isEmpty();
        }
        assertThat(NodeRecord.decode(bytes(FREE_PORT_NODE + "00"))).isEmpty();
        assertThat(NodeRecord.decode(bytes(FREE_PORT_NODE.replace("b3b0", "0000"))))
                .isEmpty();
        assertThat(NodeRecord.decode(bytes(FREE_PORT_NODE.replace("b3b0", "12b5"))))
                .as("the cluster's port")
                .isEmpty();
    }

    @Test
    void aNodeRecordSaysWhetherTheNodeAcceptsBundles() {
        String start = "07" + FREE_PORT_NODE.substring(2);
        NodeRecord accepting = FREE_PORT_NODE_RECORD.withBundles(true);

        assertThat(accepting.encode()).isEqualTo(bytes(start + "01"));
        assertThat(NodeRecord.decode(bytes(start + "01" + "cafe"))).contains(accepting);
        assertThat(NodeRecord.decode(bytes(start + "fe"))).contains(FREE_PORT_NODE_RECORD);
        assertThat(NodeRecord.decode(bytes(start))).isEmpty();
        assertThat(NodeRecord.decode(bytes("06" + start.substring(2) + "01")))
                .as("a signature of 0.8.0")
                .contains(FREE_PORT_NODE_RECORD);
    }

    @Test
    void aNodeRecordSaysHowPathsReachTheNode() {
        String key = "5a".repeat(32);
        String relay = "04" + "12b5" + "01" + "04c0a82701" + "7fcafe01" + "14" + key + "05dc" + "01"
                + "06fd000000000000000000000000000001";
        String outboundOnly = "04" + "12b5" + "01" + "0400000000" + "7fcafe01" + "0c" + key + "0500" + "00";
        var relayRecord = NodeRecord.of(4789, IpAddress.parse("192.168.39.1"), 4789, 0x7fcafe01)
                .with(new NodeRecord.Paths(bytes(key), false, false, true, 1500, List.of(IpAddress.parse("fd00::1"))));
        var outboundOnlyRecord =
                FREE_PORT_NODE_RECORD.with(new NodeRecord.Paths(bytes(key), true, false, false, 1280, List.of()));
        assertThat(relayRecord.encode()).isEqualTo(bytes(relay));
        assertThat(NodeRecord.decode(bytes(relay))).contains(relayRecord);
        assertThat(outboundOnlyRecord.encode()).isEqualTo(bytes(outboundOnly));
        assertThat(NodeRecord.decode(bytes(outboundOnly))).contains(outboundOnlyRecord);
        assertThat(NodeRecord.decode(bytes("05" + relay.substring(2) + "cafe"))).contains(relayRecord);
        for (int length = 0; length < relay.length(); length += 2) {
            assertThat(NodeRecord.decode(bytes(relay.substring(0, length)))).isEmpty();
        }
        assertThat(NodeRecord.decode(bytes(relay + "00"))).isEmpty();
        assertThat(NodeRecord.decode(bytes(relay.replace("05dc", "0043"))))
                .as("an MTU below 68")
                .isEmpty();
    }

    @Test
    void aNodeRecordSaysThatUdpIsBlocked() {
        String key = "5a".repeat(32);
        String encoded = "04" + "12b5" + "01" + "0400000000" + "7fcafe01" + "4c" + key + "0500" + "00";
        var blocked = FREE_PORT_NODE_RECORD.with(new NodeRecord.Paths(bytes(key), true, true, false, 1280, List.of()));

        assertThat(blocked.encode()).isEqualTo(bytes(encoded));
        assertThat(NodeRecord.decode(bytes(encoded))).contains(blocked);
    }

    @Test
    void readsTheKnownPrefixOfALaterVersion() {
        assertThat(NodeRecord.decode(bytes("05" + FREE_PORT_NODE.substring(2) + "cafe")))
                .contains(FREE_PORT_NODE_RECORD);
        assertThat(EndpointRecord.decode(bytes(
                        "ff" + CONTAINER.substring(2) + "0000" + "00" + UNKNOWN_RANK + NO_AGE + NO_METADATA + "cafe")))
                .contains(CONTAINER_RECORD);
        assertThat(ServiceRecord.decode(bytes("03" + SERVICE.substring(2) + UNKNOWN_RANK + "cafe")))
                .contains(SERVICE_RECORD);
    }

    /**
     * Covers the current default, the first release's default (which represents the default on the wire), and a custom
     * value.
     */
    @ParameterizedTest
    @ValueSource(ints = {125, 2, 9})
    void timeoutsRoundTrip(int minutes) {
        var timeouts = FlowTimeouts.DEFAULT.halfClosed(Duration.ofMinutes(minutes));
        var service = ServiceSpec.named("web").vip("10.0.0.5").timeouts(timeouts);
        var record = new ServiceRecord(new Vni(4096), service, "n1", 1);
        assertThat(ServiceRecord.decode(record.encode())).contains(record);
    }

    @Test
    void anEndpointOfALaterVersionMayHaveNoService() {
        assertThat(EndpointRecord.decode(bytes("02" + ENDPOINT.substring(2) + "00")))
                .contains(ENDPOINT_RECORD);
        assertThat(EndpointRecord.decode(bytes("09" + ENDPOINT.substring(2) + "00" + "00" + "00" + "0000" + "00"
                        + UNKNOWN_RANK + NO_AGE + NO_METADATA + "cafe")))
                .contains(ENDPOINT_RECORD);
    }

    @Test
    void userSpaceTcpIsAFlagOfVersion4() {
        String hex = "04" + ENDPOINT.substring(2) + "00" + "00" + "00" + "0200";
        var record = new EndpointRecord(
                ENDPOINT_RECORD.vni(),
                ENDPOINT_RECORD.mac(),
                ENDPOINT_RECORD.addresses(),
                null,
                List.of(),
                "",
                Map.of(),
                true);
        assertThat(record.encode()).isEqualTo(bytes(hex));
        assertThat(EndpointRecord.decode(bytes(hex))).contains(record);
    }

    @Test
    void labelsAreAppendedToTheFieldsOfVersion4() {
        String labels = "02" + "0161" + "00" + "047465616d" + "036f7073";
        Map<String, String> values = Map.of("team", "ops", "a", "");
        String plain = "05" + ENDPOINT.substring(2) + "00" + "00" + "00" + "0000";
        String container = "05" + CONTAINER.substring(2) + "0000";
        Map.of(plain + labels, ENDPOINT_RECORD, container + labels, CONTAINER_RECORD)
                .forEach((hex, record) -> {
                    assertThat(record.withLabels(values).encode()).isEqualTo(bytes(hex));
                    assertThat(EndpointRecord.decode(bytes(hex))).contains(record.withLabels(values));
                    for (int length = 0; length < hex.length(); length += 2) {
                        assertThat(EndpointRecord.decode(bytes(hex.substring(0, length))))
                                .isEmpty();
                    }
                });
        String longValue = "ff" + "78".repeat(255);
        for (String invalid : List.of(
                labels + "00", // a trailing byte
                "02" + "016100" + "016100", // the same key twice
                "01" + "00" + "00", // an empty key
                "01" + "0161" + "010a", // a line break
                "03" + "0161" + longValue + "0162" + longValue + "016300")) { // 513 bytes
            assertThat(EndpointRecord.decode(bytes(plain + invalid)))
                    .as(invalid)
                    .isEmpty();
        }
    }

    @Test
    void aRankIsAppendedToAllFieldsThatOlderNodesKnow() {
        String hex = "02" + "000000000102" + "000000000304";
        Rank rank = Rank.allocated(new Precedence(0x102, 0x304));
        String endpoint = "06" + ENDPOINT.substring(2) + "00" + "00" + "00" + "0000" + "00";
        String service = "02" + SERVICE.substring(2);
        var ranked = new ServiceRecord(
                SERVICE_RECORD.vni(),
                SERVICE_RECORD.spec(),
                SERVICE_RECORD.creator(),
                SERVICE_RECORD.createdAtMillis(),
                rank);

        assertThat(ENDPOINT_RECORD.withRank(rank).encode()).isEqualTo(bytes(endpoint + hex));
        assertThat(EndpointRecord.decode(bytes(endpoint + hex))).contains(ENDPOINT_RECORD.withRank(rank));
        assertThat(ranked.encode()).isEqualTo(bytes(service + hex));
        assertThat(ServiceRecord.decode(bytes(service + hex))).contains(ranked);
        for (String invalid : List.of("", hex.substring(0, hex.length() - 2), hex + "00", UNKNOWN_RANK)) {
            assertThat(EndpointRecord.decode(bytes(endpoint + invalid))).isEmpty();
            assertThat(ServiceRecord.decode(bytes(service + invalid))).isEmpty();
        }
    }

    @Test
    void metadataAndItsProofFollowTheAge() {
        String start = "08" + ENDPOINT.substring(2) + "00" + "00" + "00" + "0000" + "00" + "00".repeat(13) + NO_AGE;
        String hex = start + "02" + "0161" + "0131" + "0162" + "00" + "0002" + "cafe";
        EndpointRecord record = ENDPOINT_RECORD.withMetadata(new Metadata(Map.of("b", "", "a", "1"), bytes("cafe")));

        assertThat(record.encode()).isEqualTo(bytes(hex));
        assertThat(EndpointRecord.decode(bytes(hex))).contains(record);
        assertThat(EndpointRecord.decode(bytes(hex + "00"))).isEmpty();
        assertThat(EndpointRecord.decode(bytes(start + "01" + "0120" + "00" + "0000")))
                .as("an invalid key")
                .isEmpty();
        assertThat(EndpointRecord.decode(bytes(start + "01" + "0161" + "00" + "0801" + "00".repeat(0x801))))
                .as("too long a proof")
                .isEmpty();
        for (int length = 0; length < hex.length(); length += 2) {
            assertThat(EndpointRecord.decode(bytes(hex.substring(0, length)))).isEmpty();
        }
    }

    @Test
    void aBackendThatDrainsWhileItIsUnreadyHasAFlag() {
        ServiceRole role =
                ServiceRole.of("web", 1).draining(Duration.ofMillis(1)).unready(true);
        String hex = "04" + ENDPOINT.substring(2) + "03776562" + "01" + "01" + "00000001" + "00" + "00" + "1000";

        assertThat(ENDPOINT_RECORD.withServices(role, List.of()).encode()).isEqualTo(bytes(hex));
        assertThat(EndpointRecord.decode(bytes(hex)).orElseThrow().role()).isEqualTo(role);
    }

    /** A reader of version 6 takes the tier 0 of a later version for no rank, and skips the rest. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAgeFollowsTheRankOrItsPlace(boolean hasRank) {
        String rank = hasRank ? "02" + "000000000102" + "000000000304" : "00".repeat(13);
        String hex = "07" + ENDPOINT.substring(2) + "00" + "00" + "00" + "0000" + "00" + rank + "010203040506";
        EndpointRecord record = ENDPOINT_RECORD
                .withSince(0x010203040506L)
                .withRank(hasRank ? Rank.allocated(new Precedence(0x102, 0x304)) : null);

        assertThat(record.encode()).isEqualTo(bytes(hex));
        assertThat(EndpointRecord.decode(bytes(hex))).contains(record);
        assertThat(EndpointRecord.decode(bytes(hex + "00"))).isEmpty();
        for (int length = 0; length < hex.length(); length += 2) {
            assertThat(EndpointRecord.decode(bytes(hex.substring(0, length)))).isEmpty();
        }
    }

    @Test
    void aSuccessionHasTwoAgesOfWhichTheFailedOneIsNotTheLater() {
        String hex = "01" + "000000000304" + "000000000102";
        var record = new SuccessionRecord(0x304, 0x102);

        assertThat(record.encode()).isEqualTo(bytes(hex));
        assertThat(SuccessionRecord.decode(bytes("02" + hex.substring(2) + "cafe")))
                .contains(record);
        assertThat(SuccessionRecord.decode(new SuccessionRecord(1, 2).encode())).isEmpty();
        for (int length = 0; length < hex.length(); length += 2) {
            assertThat(SuccessionRecord.decode(bytes(hex.substring(0, length)))).isEmpty();
        }
    }

    /** Version 3 ends before the last field, so its readers see the states 2 (unhealthy) and 0 (healthy). */
    @Test
    void readinessIsAppendedToTheFieldsOfVersion3() {
        String backend = "04" + ENDPOINT.substring(2) + "03776562" + "02";
        assertEncoding(Readiness.STARTING, backend + "02" + "00000000" + "00" + "00" + "01" + "00");
        String healthy = backend + "00" + "00000000" + "00" + "00" + "00";
        assertEncoding(Readiness.except(List.of(80, 81, 443)), healthy + "02" + "00500051" + "01bb01bb");
        assertEncoding(Readiness.UNHEALTHY, "02" + backend.substring(2) + "02" + "00000000");
        for (String invalid :
                List.of("01" + "00000001", "01" + "00510050", "41" + "00500050".repeat(65), "00" + "00")) {
            assertThat(EndpointRecord.decode(bytes(healthy + invalid)))
                    .as(invalid)
                    .isEmpty();
        }
    }

    private static void assertEncoding(Readiness readiness, String hex) {
        var record = ENDPOINT_RECORD.withServices(ServiceRole.of("web", 2).readiness(readiness), List.of());
        assertThat(record.encode()).isEqualTo(bytes(hex));
        assertThat(EndpointRecord.decode(bytes(hex))).contains(record);
        for (int length = 0; length < hex.length(); length += 2) {
            assertThat(EndpointRecord.decode(bytes(hex.substring(0, length)))).isEmpty();
        }
    }

    @Test
    void unknownValuesOfALaterVersionMapToSafeDefaults() {
        String paused =
                "09" + ENDPOINT.substring(2) + "03776562" + "02" + "07" + "00007530" + "00" + "00" + "0000" + "00";
        assertThat(EndpointRecord.decode(bytes(paused + UNKNOWN_RANK + NO_AGE + NO_METADATA))
                        .orElseThrow()
                        .role())
                .isEqualTo(ServiceRole.of("web", 2).state(Backend.State.UNHEALTHY));
        String later = SERVICE.replaceFirst("^010202", "030203").replaceFirst("011f90", "031f90");
        assertThat(ServiceRecord.decode(bytes(later + UNKNOWN_RANK + "cafe"))
                        .orElseThrow()
                        .spec())
                .isEqualTo(SERVICE_RECORD.spec().strategy(Strategy.ROUND_ROBIN).health(null));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00" + "12b5" + "01" + "04c0a82701" + "7fcafe0100", // version 0
                "03" + "0000" + "01" + "04c0a82701" + "7fcafe0100", // port 0
                "03" + "12b5" + "00" + "7fcafe0100", // no VTEP
                "03" + "12b5" + "05" + "0401010101" + "0401010102" + "0401010103" + "0401010104" + "0401010105"
                        + "7fcafe0100",
                "03" + "12b5" + "ff" + "04c0a82701" + "7fcafe0100", // count too large
                "03" + "12b5" + "01" + "05c0a82701" + "7fcafe0100", // unknown address family
                "03" + "12b5" + "01" + "0600000000000000000000ffffc0a82701" + "7fcafe0100" // IPv4-mapped IPv6 address
            })
    void rejectsInvalidNodes(String hex) {
        assertThat(NodeRecord.decode(bytes(hex))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00" + "001000" + "000000000000" + "01" + "040a000002", // version 0
                "01" + "000000" + "000000000000" + "01" + "040a000002", // VNI 0
                "01" + "001000" + "01005e000001" + "01" + "040a000002", // multicast MAC
                "01" + "001000" + "000000000000" + "00", // no address
                "01" + "001000" + "000000000000" + "31" + "040a000002" // 49 addresses
            })
    void rejectsInvalidEndpoints(String hex) {
        assertThat(EndpointRecord.decode(bytes(hex))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00" + "01" + "00" + "00000000", // no name
                "03776562" + "00" + "00" + "00000000", // weight 0
                "03776562" + "65" + "00" + "00000000", // weight 101
                "03776562" + "01" + "03" + "00000000", // unknown state
                "03776562" + "01" + "00" + "00000001", // healthy, but with a drain time
                "03776562" + "01" + "01" + "ffffffff" // a drain of 49 days
            })
    void rejectsInvalidServiceRoles(String hex) {
        String endpoint = "001000" + "000000000000" + "01" + "040a000002";
        assertThat(EndpointRecord.decode(bytes("02" + endpoint + ROLE))).isPresent();
        assertThat(EndpointRecord.decode(bytes("02" + endpoint + hex))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // nine services
                "09" + "0161" + "0162" + "0163" + "0164" + "0165" + "0166" + "0167" + "0168" + "0169" + "00",
                "01" + "00" + "00", // a service without a name
                "01" + "022d61" + "00", // invalid service name
                "00" + "022d61" // invalid reservation name
            })
    void rejectsInvalidAdditionalServices(String hex) {
        assertThat(EndpointRecord.decode(bytes("03" + BACKEND.substring(2) + hex)))
                .isEmpty();
        assertThat(EndpointRecord.decode(bytes("03" + ENDPOINT.substring(2) + "00" + FURTHER)))
                .isEmpty(); // additional services without a primary one
    }

    @Test
    void rejectsInvalidServices() {
        for (String[] change : new String[][] {
            {"^01", "00"}, // version 0
            {"^0102", "0106"}, // unknown flag
            {"^010202", "010203"}, // unknown strategy
            {"001000", "000000"}, // VNI 0
            {"026e31", "00"}, // no creator
            {"03776562", "032d6562"}, // invalid name
            {"02040a000005", "03040a000005"}, // three VIPs
            {"0206005", "ff06005"}, // too many ports
            {"060050", "070050"}, // neither TCP nor UDP
            {"00501f90", "00001f90"}, // port 0
            {"110035", "060050"}, // duplicate port
            {"007270e0", "00000001"}, // a timeout of a millisecond
            {"011f90", "031f90"}, // unknown health check type
            {"000003e8", "00000001"}, // an interval of a millisecond
        }) {
            String changed = SERVICE.replaceFirst(change[0], change[1]);
            assertThat(changed).isNotEqualTo(SERVICE);
            assertThat(ServiceRecord.decode(bytes(changed))).as(change[1]).isEmpty();
        }
    }

    @Test
    void refusesToEncodeBeyondTheDecoderLimits() {
        var many = Collections.nCopies(49, IpAddress.parse("10.0.0.2"));
        assertThatThrownBy(() -> new EndpointRecord(new Vni(1), 0, many))
                .hasMessage("49 addresses in an endpoint announcement: expected 1 to 48");
        assertThatThrownBy(() -> new NodeRecord(1, many, 1, null, null)).hasMessage("49 VTEPs: expected 1 to 4");
        assertThatThrownBy(() -> new NodeRecord(0, many.subList(0, 1), 1, null, null))
                .hasMessage("invalid data-path port 0: expected 1 to 65535");
    }

    @Property
    void recordsRoundTrip(
            @ForAll @IntRange(min = 1, max = Vni.MAX) int vni,
            @ForAll @LongRange(min = 0, max = 0xffff_ffff_ffffL) long mac,
            @ForAll @Size(min = 1, max = EndpointRecord.MAX_ADDRESSES) long[] addresses) {
        List<IpAddress> all = Arrays.stream(addresses)
                .mapToObj(bits -> bits % 2 == 0 ? IpAddress.ofIpv4((int) bits) : new IpAddress(bits, ~bits))
                .toList();
        var endpoint = new EndpointRecord(new Vni(vni), mac & ~0x0100_0000_0000L, all);
        assertThat(EndpointRecord.decode(endpoint.encode())).contains(endpoint);
        var node = new NodeRecord(
                vni % 65_535 + 1, all.subList(0, Math.min(all.size(), NodeRecord.MAX_VTEPS)), 1, null, null);
        assertThat(NodeRecord.decode(node.encode())).contains(node);
    }
}
