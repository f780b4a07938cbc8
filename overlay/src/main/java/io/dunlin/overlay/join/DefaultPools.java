package io.dunlin.overlay.join;

import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.lb.dns.upstream.internal.ResolvConf;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.platform.HostRoutes;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The address pools of a program that configures none. An overlay subnet hides the same addresses on the host's networks,
 * so the pools avoid the ranges that clouds and container platforms use by default, and what the host reveals.
 */
public final class DefaultPools {
    /** The second bytes of the pools in 10.0.0.0/8. Their order is fixed, so that founders choose alike without meeting. */
    private static final List<Integer> PREFERRED = List.of(119, 59, 191, 27);

    private static final int POOL_PREFIX = 16;

    /** Among 2,000 members, seven of eight addresses are still free. */
    private static final int SUBNET_PREFIX = 18;

    /** A host route with this prefix, or a shorter one, covers all pools, and so cannot be avoided. */
    private static final int ALL_POOLS_PREFIX = 8;

    /** The pool for the networks of a program that creates more than 64. */
    private static final AddressPool OVERFLOW = new AddressPool(Subnet.parse("10.192.0.0/10"), 24);

    private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");

    private DefaultPools() {}

    static PoolsConfig ofHost() throws IOException {
        var inUse = new ArrayList<>(HostRoutes.list().keySet());
        Stream.concat(
                        nameServers().stream(),
                        NetworkInterface.networkInterfaces()
                                .flatMap(NetworkInterface::inetAddresses)
                                .map(IpAddress::of))
                .forEach(address -> inUse.add(new Cidr(address, address.bits())));
        return avoiding(inUse);
    }

    /** Returns the name servers of the host, if it lists them in the usual file. */
    public static List<IpAddress> nameServers() throws IOException {
        return Files.isRegularFile(RESOLV_CONF) && Files.isReadable(RESOLV_CONF)
                ? ResolvConf.parse(Files.readString(RESOLV_CONF, StandardCharsets.ISO_8859_1), _ -> {})
                        .nameservers()
                : List.of();
    }

    /** Puts each pool that has an address in use last, because the neighbors of that address are probably in use too. */
    static PoolsConfig avoiding(List<Cidr> inUse) {
        Predicate<Cidr> isInUse =
                pool -> inUse.stream().anyMatch(each -> each.prefix() > ALL_POOLS_PREFIX && each.overlaps(pool));
        AddressPool[] pools = IntStream.range(0, 4)
                .boxed()
                .flatMap(offset ->
                        PREFERRED.stream().map(second -> Cidr.parse("10." + (second - offset) + ".0.0/" + POOL_PREFIX)))
                .sorted(Comparator.comparing(isInUse::test))
                .map(pool -> new AddressPool(Subnet.parse(pool.toString()), SUBNET_PREFIX))
                .toArray(AddressPool[]::new);
        // Programs come and go far more often than hosts, so the addresses of absent ones are reused sooner.
        return PoolsConfig.DEFAULT
                .ranges(IpamConfig.of(pools).pool(OVERFLOW).quarantine(Duration.ofSeconds(10)))
                .patience(Duration.ofSeconds(2))
                .reclaimAfter(Duration.ofDays(1));
    }
}
