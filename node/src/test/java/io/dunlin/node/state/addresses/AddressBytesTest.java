package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.UsageListener;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.addresses.AddressMessage.Content;
import io.dunlin.node.state.keys.KeyMessage;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests the encodings of networks, address messages and the stored ledger. The hex strings were derived from the
 * documented layouts, not from the encoder.
 */
class AddressBytesTest {
    private static final String NETWORK = "01" + "01" + "001000" + "018bcfe56800" + "026e31" + "02" + "040a00000018"
            + "06fd00000a00000000000000000000000040";
    private static final NetworkRecord NETWORK_RECORD = new NetworkRecord(
            new Vni(4096),
            List.of(Cidr.parse("10.0.0.0/24"), Cidr.parse("fd00:a::/64")),
            true,
            false,
            false,
            "n1",
            1_700_000_000_000L);
    private static final String HEADER =
            "6461" + "01" + "%s" + "026e32" + "026e31" + "076261636b656e64" + "03776562" + "00000000000102";

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    private static AddressMessage message(Content content) {
        return new AddressMessage("n2", "n1", new Attempt("backend", "web", 0x102), content);
    }

    @Test
    void rejectsAnOversizedMessage() {
        String name = "n".repeat(255);
        var longest = new AddressMessage(name, name, new Attempt(name, name, 1), new Content.Refused(name)).encode();
        assertThat(AddressMessage.matches(longest)).isTrue();
        assertThat(AddressMessage.matches(Bytes.wrap(Arrays.copyOf(longest.array(), longest.length() + 1))))
                .isFalse();
    }

    @Test
    void aNetworkMatchesTheGoldenBytes() {
        assertThat(NETWORK_RECORD.encode()).isEqualTo(bytes(NETWORK));
        assertThat(NetworkRecord.decode(bytes(NETWORK))).contains(NETWORK_RECORD);
        assertThat(NetworkRecord.decode(bytes("02" + NETWORK.substring(2) + "cafe")))
                .as("a later version")
                .contains(NETWORK_RECORD);
        assertThat(NetworkRecord.decode(bytes(NETWORK + "00"))).isEmpty();
        for (int length = 0; length < NETWORK.length(); length += 2) {
            assertThat(NetworkRecord.decode(bytes(NETWORK.substring(0, length))))
                    .isEmpty();
        }
    }

    @Test
    void aNetworksFlagsAreReadOneByOne() {
        String[] flags = {"00", "01", "02", "03", "fd", "fe"};
        for (String hex : flags) {
            int bits = Integer.parseInt(hex, 16);
            assertThat(NetworkRecord.decode(bytes("01" + hex + NETWORK.substring(4))))
                    .get()
                    .satisfies(
                            record -> assertThat(record.isEncrypted()).isEqualTo((bits & 1) != 0),
                            record -> assertThat(record.isInternal()).isEqualTo((bits & 2) != 0),
                            record -> assertThat(NetworkRecord.decode(record.encode()))
                                    .contains(record));
        }
    }

    @Test
    void refusesNetworksThatNoNodeCouldHave() {
        assertThat(NetworkRecord.decode(bytes(NETWORK.replace("001000", "000000"))))
                .isEmpty();
        assertThat(NetworkRecord.decode(bytes(NETWORK.replace("0a00000018", "0a00000118"))))
                .as("host bits")
                .isEmpty();
        assertThat(NetworkRecord.decode(bytes(NETWORK.replace("0a00000018", "0a0000001f"))))
                .as("too small for a gateway and an endpoint")
                .isEmpty();
        assertThat(NetworkRecord.decode(bytes(NETWORK.replace("026e31", "022f31"))))
                .as("an owner that is no node's name")
                .isEmpty();
    }

    @Test
    void aMessageMatchesTheGoldenBytes() {
        var addresses = List.of(IpAddress.parse("10.0.0.2"));
        check(new Content.Request(List.of()), "01", "00");
        check(new Content.Request(addresses), "01", "01040a000002");
        check(new Content.Release(), "02", "");
        check(new Content.Granted(addresses), "03", "01040a000002");
        check(new Content.Refused("full"), "04", "0466756c6c");
        check(new Content.Released(), "05", "");
        check(new Content.Stale(0x203), "06", "00000000000203");
        check(new Content.Abandon(), "07", "");
        check(new Content.Unusable("full"), "08", "0466756c6c");
    }

    private static void check(Content content, String kind, String rest) {
        String hex = HEADER.formatted(kind) + rest;
        assertThat(message(content).encode()).isEqualTo(bytes(hex));
        assertThat(AddressMessage.decode(bytes(hex))).contains(message(content));
        assertThat(AddressMessage.matches(bytes(hex))).isTrue();
        assertThat(AddressMessage.decode(bytes(hex + "00"))).isEmpty();
        for (int length = 0; length < hex.length(); length += 2) {
            assertThat(AddressMessage.decode(bytes(hex.substring(0, length)))).isEmpty();
        }
    }

    @Test
    void ignoresInvalidMessages() {
        assertThat(AddressMessage.decode(bytes(HEADER.formatted("09"))))
                .as("kind")
                .isEmpty();
        assertThat(AddressMessage.decode(bytes(HEADER.formatted("03") + "00")))
                .as("grants nothing")
                .isEmpty();
        assertThat(AddressMessage.decode(bytes(HEADER.formatted("02").replace("03776562", "03772f62"))))
                .as("an endpoint with a slash")
                .isEmpty();
        assertThat(AddressMessage.matches(new KeyMessage("a", "b", Bytes.EMPTY).encode()))
                .isFalse();
    }

    // ------------------------------------------------------------------ the ledger

    /** Returns a ledger that {@link #sample} produced in format version 1. */
    private static byte[] golden() throws IOException {
        try (InputStream in = Objects.requireNonNull(AddressBytesTest.class.getResourceAsStream("ledger-v1"))) {
            return in.readAllBytes();
        }
    }

    private static AddressLedger ledger() {
        var pools =
                IpamState.of(PoolsConfig.DEFAULT.ranges(), UsageListener.NONE).orElseThrow();
        return new AddressLedger("n1", pools, () -> 1_700_000_000_000L, () -> 0);
    }

    private static AddressLedger sample() {
        AddressLedger ledger = ledger();
        var _ = ledger.create(NetworkSpec.named("backend").plaintext(), NetworkOptions.DEFAULT)
                .orElseThrow();
        ledger.learn(
                "other",
                new NetworkRecord(
                        new Vni(7), List.of(Cidr.parse("10.0.1.0/24")), true, false, false, "n2", 1_600_000_000_000L));
        for (int i = 0; i < 3; i++) {
            var _ = ledger.request("backend", new Holder("n" + i, "web"), 5 + i, List.of());
        }
        ledger.release("backend", new Holder("n1", "web"), 6);
        return ledger;
    }

    @Test
    void aLedgersBytesAreStillRead() throws IOException {
        assertThat(sample().toBytes()).isEqualTo(golden());
        LedgerFormat.Content content = LedgerFormat.decode(golden());
        assertThat(content.networks()).containsOnlyKeys("backend", "other");
        assertThat(content.allocations().get("backend"))
                .containsOnlyKeys(new Holder("n0", "web"), new Holder("n2", "web"));
        LedgerStore kept = new LedgerStore() {
            @Override
            public Optional<byte[]> read() throws IOException {
                return Optional.of(golden());
            }

            @Override
            public void write(byte[] content) {}
        };
        AddressLedger read =
                GossipedAddresses.ledger("n1", PoolsConfig.DEFAULT.ranges(), kept, () -> 1_700_000_000_000L, () -> 0);
        assertThat(read.toBytes()).isEqualTo(golden());
    }

    @Test
    void aFileOfVersion1GainsLocalRecordsAndKeepsTheRest() throws IOException {
        LedgerFormat.Content before = LedgerFormat.decode(golden());
        assertThat(before.local().isEmpty()).isTrue();
        before.local().putClaim("other", "db", List.of(IpAddress.parse("10.0.0.2")));
        before.local().setHosts("other", Set.of("n1", "n2"));

        byte[] migrated = LedgerFormat.encode(
                before.networks(), before.allocations(), before.pools().array(), before.local());

        assertThat(migrated[8]).isEqualTo((byte) 2);
        assertThat(HexFormat.of().formatHex(migrated, golden().length - 4, migrated.length - 4))
                .isEqualTo(
                        "00000001" + "056f74686572" + "00000001" + "026462" + "01" + "00000000000000000000ffff0a000002"
                                + "00000001" + "056f74686572" + "00000002" + "026e31" + "026e32");
        LedgerFormat.Content after = LedgerFormat.decode(migrated);
        assertThat(after.networks()).isEqualTo(before.networks());
        assertThat(after.allocations()).isEqualTo(before.allocations());
        assertThat(after.pools()).isEqualTo(before.pools());
        assertThat(after.local().claims()).isEqualTo(before.local().claims());
        assertThat(after.local().hosts()).isEqualTo(before.local().hosts());
    }

    @Test
    void theRecordsOfASuccessionMatchTheGoldenBytes() {
        var address = List.of(IpAddress.parse("10.0.0.2"));
        var flags = Set.of(SuccessionRecord.Flag.KNOWS_HOSTS, SuccessionRecord.Flag.COLLECTING);
        var succession = new SuccessionRecord("n1", 0x102, flags, 4, address);
        check(
                succession,
                succession.encode(),
                "01" + "42" + "000000000102" + "026e31" + "000004" + "01040a000002",
                SuccessionRecord::decode);
        var retained = new RetainedRecord(new Holder("n1", "db"), address, true);
        check(retained, retained.encode(), "01" + "01" + "026e31" + "026462" + "01040a000002", RetainedRecord::decode);
    }

    private static <T> void check(T record, Bytes encoded, String hex, Function<Bytes, Optional<T>> decode) {
        assertThat(encoded).isEqualTo(bytes(hex));
        assertThat(decode.apply(bytes(hex))).contains(record);
        assertThat(decode.apply(bytes("02" + hex.substring(2) + "cafe"))).contains(record);
        assertThat(decode.apply(bytes(hex + "00"))).isEmpty();
        for (int length = 0; length < hex.length(); length += 2) {
            assertThat(decode.apply(bytes(hex.substring(0, length)))).isEmpty();
        }
    }

    @Test
    void aTextThatIsTooLongEndsWithAWholeCharacter() {
        for (String before : List.of("", "x", "xy", "xyz")) {
            String text = before + "€".repeat(100);
            var read = new RecordReader(new RecordWriter().string(text).bytes());
            assertThat(text).startsWith(read.string());
            assertThat(read.isMalformed()).as("%d before", before.length()).isFalse();
        }
    }

    @Test
    void rejectsInvalidUtf8() {
        var read = new RecordReader(Bytes.wrap(new byte[] {2, 'a', (byte) 0xff}));
        assertThat(read.string()).isEmpty();
        assertThat(read.isMalformed()).isTrue();
    }

    /** Otherwise six bytes of the file would allocate a map and a name. */
    @Test
    void aNetworkOfWhichNothingIsHeldTakesNoMemory() throws IOException {
        var networks = Map.of("a", NETWORK_RECORD, "b", NETWORK_RECORD);
        byte[] bytes = LedgerFormat.encode(networks, Map.of("a", Map.of(), "b", Map.of()), new byte[0]);
        assertThat(LedgerFormat.decode(bytes).networks()).isEqualTo(networks);
        assertThat(LedgerFormat.decode(bytes).allocations()).isEmpty();
    }

    @Test
    void rejectsAddressesOfAnUnknownNetwork() {
        byte[] bytes = LedgerFormat.encode(Map.of("a", NETWORK_RECORD), Map.of("b", Map.of()), new byte[0]);
        assertThatThrownBy(() -> LedgerFormat.decode(bytes))
                .hasMessageStartingWith("malformed despite a valid checksum: ")
                .hasMessageEndingWith("addresses for unknown network b");
    }

    @Test
    void refusesEachTornDamagedOrForeignLedger() throws IOException {
        byte[] whole = golden();
        for (int length = 0; length < whole.length; length++) {
            byte[] torn = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> LedgerFormat.decode(torn)).isInstanceOf(IOException.class);
        }
        for (int i = 0; i < whole.length; i++) {
            byte[] corrupt = whole.clone();
            corrupt[i] ^= 4;
            assertThatThrownBy(() -> LedgerFormat.decode(corrupt)).isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> LedgerFormat.decode(new byte[100]))
                .hasMessage("not an address allocation file: wrong magic number");
        byte[] later = whole.clone();
        later[8] = 3;
        assertThatThrownBy(() -> LedgerFormat.decode(later)).hasMessage("unsupported version 3: expected 1 or 2");
        byte[] corrupt = whole.clone();
        corrupt[60] ^= 1;
        assertThatThrownBy(() -> LedgerFormat.decode(corrupt)).hasMessage("truncated or corrupt: checksum mismatch");
    }
}
