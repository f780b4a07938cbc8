package io.dunlin.compatibility.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Loopback;
import io.dunlin.compatibility.Release;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts two nodes on archived pools files, one after the other. Every endpoint and service must get its address again. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class StoredPoolsTest {
    private static final Pattern NETWORK = Pattern.compile(" *network (\\S+):.*");
    private static final Pattern HOLDER = Pattern.compile(" *(\\S+) of (\\S+) has (\\[.*]).*");
    private static final String SERVICE = "vip:";

    @TempDir
    Path directory;

    private record Holder(String network, String name, String node, String addresses) {}

    static Stream<Path> archives() {
        return Stream.concat(
                Release.all().stream().map(Release::folder), Stream.of(Path.of("stored", "stopped-0.7.0")));
    }

    @ParameterizedTest
    @MethodSource("archives")
    void everyHolderGetsItsAddressAgain(Path archive) throws IOException {
        List<Holder> stored = holders(archive);
        assertThat(stored).map(Holder::name).contains("host1.web", "host2.web", "vip:web");

        try (OverlayNode first = start(archive, 1)) {
            assertAddresses(first, stored);
            try (OverlayNode second = start(archive, 2)) {
                assertAddresses(second, stored);
            }
        }
    }

    /** Uses the reverse order, in which new allocations would differ, and then removes the leftovers, as the daemon does. */
    private static void assertAddresses(OverlayNode node, List<Holder> stored) throws IOException {
        Map<String, OverlayNetwork> networks = new HashMap<>();
        for (Holder holder : stored.reversed()) {
            if (!networks.containsKey(holder.network())) {
                networks.put(holder.network(), node.network(NetworkSpec.named(holder.network())));
            }
            if (holder.node().equals(node.name())) {
                assertThat(add(networks.get(holder.network()), holder.name()))
                        .as("%s of %s", holder.name(), holder.node())
                        .hasToString(holder.addresses());
            }
        }
        node.removeLeftovers();
    }

    private static List<?> add(OverlayNetwork network, String holder) throws IOException {
        return holder.startsWith(SERVICE)
                ? network.service(ServiceSpec.named(holder.substring(SERVICE.length())))
                        .vips()
                : network.attach(EndpointSpec.named(holder).inMemory()).spec().addresses();
    }

    private static List<Holder> holders(Path archive) throws IOException {
        // The list of 0.1.0 omits who had the addresses in quarantine. Its nodes had the same ones as those of 0.2.0.
        Path listed = archive.endsWith("0.1.0") ? Release.named("0.2.0").folder() : archive;
        var holders = new LinkedHashSet<Holder>();
        String network = "";
        for (String line : Files.readAllLines(listed.resolve("state.txt"))) {
            Matcher header = NETWORK.matcher(line);
            Matcher holder = HOLDER.matcher(line);
            if (header.matches()) {
                network = header.group(1);
            } else if (holder.matches()) {
                holders.add(new Holder(network, holder.group(1), holder.group(2), holder.group(3)));
            }
        }
        return new ArrayList<>(holders);
    }

    private OverlayNode start(Path archive, int host) throws IOException {
        String name = "host" + host;
        Path pools = Files.copy(archive.resolve("state").resolve(name + ".pools"), directory.resolve(name + ".pools"));
        Files.setPosixFilePermissions(pools, PosixFilePermissions.fromString("rw-------"));
        GossipConfig gossip = GossipConfig.named(name)
                .listen(Loopback.address(host))
                .profile(Profile.local())
                .encrypted(KeyRing.of("a key for this test and no other".getBytes(StandardCharsets.US_ASCII)));
        return OverlayNode.start(NodeConfig.named(name)
                .dataPath(Loopback.address(host))
                .underlayMtu(1500)
                .gossip(host == 1 ? gossip : gossip.join(Loopback.address(1)))
                .pools(PoolsConfig.DEFAULT
                        .ranges(IpamConfig.of().pool("10.20.0.0/16", 26).pool("10.30.0.0/16", 26))
                        .stateFile(pools)));
    }
}
