package io.dunlin.node.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostRangesTest {
    static HostRanges routes(String... routes) {
        return new HostRanges(
                List.of(),
                Stream.of(routes)
                        .map(route -> new HostRanges.Range(Cidr.parse(route), route))
                        .toList(),
                List.of());
    }

    private static Cidr range(Random random) {
        int prefix = 17 + random.nextInt(8);
        return new Cidr(IpAddress.ofIpv4((0x0a00_0000 | random.nextInt(1 << 18)) & (-1 << (32 - prefix))), prefix);
    }

    @Test
    void findsTheSameOverlapsAsALinearSearch() {
        var random = new Random(1);
        for (int round = 0; round < 500; round++) {
            List<Cidr> used = Stream.generate(() -> range(random)).limit(12).toList();
            HostRanges host = routes(used.stream().map(Cidr::toString).toArray(String[]::new));
            Cidr subnet = range(random);

            assertThat(host.overlap(subnet).isPresent())
                    .as("%s in %s", subnet, used)
                    .isEqualTo(used.stream().anyMatch(subnet::overlaps))
                    .isEqualTo(host.cidrs().stream().anyMatch(subnet::overlaps));
            assertThat(host.overlapWithin(subnet).isPresent())
                    .as("%s in %s", subnet, used)
                    .isEqualTo(
                            used.stream().anyMatch(each -> subnet.overlaps(each) && each.prefix() >= subnet.prefix()));
        }
    }

    @Test
    void aRouteThatCoversAllPoolsDoesNotCountButANarrowerOneWithinItDoes() {
        HostRanges host = routes("172.16.0.0/12", "172.20.7.0/24");
        IpamConfig inside = IpamConfig.of().pool("172.20.0.0/16", 24).pool("fd00::/48", 64);

        assertThat(host.withoutRoutesOver(inside.pools()).cidrs()).containsExactly(Cidr.parse("172.20.7.0/24"));
        assertThat(host.withoutRoutesOver(inside.pool("10.20.0.0/16", 24).pools())
                        .cidrs())
                .containsExactly(Cidr.parse("172.16.0.0/12"));
    }

    @Test
    void nameServersCountUnlessTheyAreOnLoopback(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.53\nnameserver 203.0.113.53\n");
        HostRanges host = HostRangeReader.read(_ -> Optional.of(""), List.of(file, directory.resolve("missing")));

        assertThat(host.overlap(Cidr.parse("203.0.113.0/24")))
                .contains("subnet 203.0.113.0/24 overlaps the host's name server 203.0.113.53");
        assertThat(host.overlap(Cidr.parse("127.0.0.0/24"))).isEmpty();
    }

    @Test
    void aNodeInMemoryHasNoHost() throws IOException {
        assertThat(new MemoryPlatform((_, _) -> true).hostRanges().cidrs()).isEmpty();
    }
}
