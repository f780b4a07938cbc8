package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the journal, and the requests that a program with leases needs. */
class JournalTest implements Journal, InstantSource {
    private static final Requester WEB = new Requester("web");
    private static final Requester DB = new Requester("db");

    private final ByteArrayOutputStream stored = new ByteArrayOutputStream();
    private final Ipam ipam = Ipam.open(
                    IpamConfig.of().pool("10.20.0.0/27", 29).pool("fd00::/118", 120), this, UsageListener.NONE)
            .orElseThrow();
    private final SubnetPair subnets =
            ipam.requestSubnetPair(new Requester("backend")).orElseThrow();
    private long now;
    private int replacements;
    private boolean isFull;

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(now);
    }

    @Override
    public void append(byte[] bytes) throws IOException {
        stored.write(bytes, 0, isFull ? bytes.length / 2 : bytes.length);
        if (isFull) {
            throw new IOException("No space left on device");
        }
    }

    @Override
    public void replace(byte[] bytes) throws IOException {
        if (isFull) {
            throw new IOException("No space left on device");
        }
        replacements++;
        stored.reset();
        stored.write(bytes);
    }

    @BeforeEach
    void begin() throws IOException {
        ipam.journalTo(this);
    }

    private Ipam restore(byte[] bytes) throws MalformedStateException {
        return Ipam.read(bytes, this, UsageListener.NONE);
    }

    private static List<Object> contents(Ipam ipam) {
        return List.of(
                ipam.config(),
                ipam.subnets(),
                ipam.subnets().keySet().stream()
                        .map(each -> List.of(ipam.plan(each), ipam.addresses(each), ipam.usage(each)))
                        .toList(),
                Stream.of(NumberSpace.values()).map(ipam::numbers).toList(),
                ipam.usage());
    }

    @Test
    void aPairIsTakenWholeOrNotAtAll() {
        AddressPair web = ipam.requestAddressPair(WEB, subnets).orElseThrow();
        while (ipam.requestAddress(Requester.ANONYMOUS, subnets.ipv6()) instanceof Result.Granted) {
            now++;
        }

        assertThat(ipam.requestAddressPair(DB, subnets)).isInstanceOf(Result.Refused.class);
        assertThat(ipam.requestAddressPair(DB, new SubnetPair(subnets.ipv4(), subnets.ipv4())))
                .isInstanceOf(Result.Refused.class);
        assertThat(ipam.addressesOf(DB)).isEmpty();
        assertThat(ipam.requestAddressPair(WEB, subnets).orElseThrow()).isEqualTo(web);
        assertThat(ipam.addressesOf(WEB)).isEqualTo(Map.of(subnets.ipv4(), web.ipv4(), subnets.ipv6(), web.ipv6()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theJournalRestoresEveryHolderAndQuarantine(long seed) throws Exception {
        var random = new Random(seed);
        for (int step = 0; step < 6000; step++) {
            now += step == 500 ? -100_000 : random.nextInt(4000);
            Requester who = random.nextInt(8) == 0 ? Requester.ANONYMOUS : new Requester("r" + random.nextInt(8));
            List<Subnet> known = List.copyOf(ipam.subnets().keySet());
            Subnet subnet = known.get(random.nextInt(known.size()));
            Address address = subnet.address(random.nextInt(8));
            NumberSpace space = List.of(NumberSpace.values()).get(random.nextInt(4));
            var _ = switch (random.nextInt(11)) {
                case 0 -> ipam.requestSubnet(who, random.nextBoolean() ? Family.IPV4 : Family.IPV6);
                case 1 -> ipam.requestSubnetPair(who);
                case 2 -> ipam.claimSubnet(who, AddressPlan.of(Subnet.parse("10.9." + random.nextInt(2) + ".0/29")));
                case 3 -> ipam.releaseSubnet(who, subnet);
                case 4 -> ipam.requestAddressPair(who, subnets);
                case 5 ->
                    random.nextBoolean() ? ipam.requestAddress(who, subnet) : ipam.claimAddress(who, subnet, address);
                case 6, 7 -> ipam.releaseAddress(ipam.addresses(subnet).getOrDefault(address, who), subnet, address);
                case 8 ->
                    random.nextBoolean()
                            ? ipam.requestNumber(who, space)
                            : ipam.claimNumber(who, space, 1 + random.nextInt(4));
                case 9 -> ipam.releaseNumber(who, space, 1 + random.nextInt(4));
                default ->
                    step < 300
                            ? ipam.addPool(new AddressPool(Subnet.parse("10.30.0.0/28"), 29))
                            : ipam.requestAddress(who, subnet);
            };
            if (step % 50 == 0) {
                assertThat(contents(restore(stored.toByteArray())))
                        .as("seed %d, step %d", seed, step)
                        .isEqualTo(contents(ipam));
            }
        }
        assertThat(replacements).isBetween(3, 60);
        assertThat(stored.size()).isLessThan(100_000);
    }

    @Test
    void aCrashLosesOnlyTheRequestThatHasNotReturned() throws Exception {
        ipam.requestAddressPair(WEB, subnets).orElseThrow();
        int acknowledged = stored.size();
        ipam.requestAddressPair(DB, subnets).orElseThrow();
        byte[] all = stored.toByteArray();

        assertThat(replacements).isOne();
        for (int length = acknowledged; length < all.length - Integer.BYTES; length++) {
            byte[] cut = Arrays.copyOf(all, length);
            for (byte[] torn : List.of(cut, Arrays.copyOf(cut, all.length))) {
                assertThat(restore(torn).addressesOf(WEB)).hasSize(2);
                assertThat(restore(torn).addressesOf(DB)).isEmpty();
            }
        }
        for (int at = 0; at < acknowledged; at++) {
            byte[] corrupt = all.clone();
            corrupt[at] ^= 1;
            assertThatThrownBy(() -> restore(corrupt)).as("byte %d", at).isInstanceOf(MalformedStateException.class);
        }
    }

    @Test
    void afterAFullDiskNoRequestReturnsUntilEverythingIsStored() throws Exception {
        Address address = ipam.requestAddress(WEB, subnets.ipv4()).orElseThrow();
        isFull = true;
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> ipam.releaseAddress(WEB, subnets.ipv4(), address))
                    .isInstanceOf(UncheckedIOException.class);
        }
        assertThat(restore(stored.toByteArray()).addressesOf(WEB)).hasSize(1);

        isFull = false;
        assertThat(ipam.releaseAddress(WEB, subnets.ipv4(), address)).isInstanceOf(Result.Refused.class);
        assertThat(restore(stored.toByteArray()).addressesOf(WEB)).isEmpty();
    }

    @Test
    void anEntryHasAFixedEncoding() {
        int start = stored.size();
        now = 258;
        ipam.claimNumber(DB, NumberSpace.TCP_PORT, 80).orElseThrow();

        assertThat(HexFormat.of().formatHex(stored.toByteArray(), start, stored.size() - Integer.BYTES))
                .isEqualTo("0011" + "ffee" + "05" + "026462" + "0000000000000102" + "01" + "00000050");
    }
}
