package com.example.ignite;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ignite.Ignite;
import org.apache.ignite.IgniteCache;
import org.apache.ignite.Ignition;
import org.apache.ignite.cache.CacheMode;
import org.apache.ignite.cache.CacheWriteSynchronizationMode;
import org.apache.ignite.cache.affinity.rendezvous.RendezvousAffinityFunction;
import org.apache.ignite.configuration.CacheConfiguration;
import org.apache.ignite.configuration.IgniteConfiguration;
import org.apache.ignite.spi.discovery.tcp.TcpDiscoverySpi;
import org.apache.ignite.spi.discovery.tcp.ipfinder.vm.TcpDiscoveryVmIpFinder;

/**
 * An Ignite node that is told the name of the first node, but not its own address. Given a text, it also fills a
 * replicated cache with it, and exits. Arguments: {@code FIRST [TEXT]}
 */
public final class Member {
    private static final int RECORDS = 200;
    private static final int REPETITIONS = 100;

    private Member() {}

    public static void main(String[] arguments) {
        var finder = new TcpDiscoveryVmIpFinder().setAddresses(List.of(arguments[0] + ":47500"));
        Ignite ignite = Ignition.start(new IgniteConfiguration()
                .setDiscoverySpi(new TcpDiscoverySpi().setIpFinder(finder))
                .setWorkDirectory(Path.of("ignite").toAbsolutePath().toString()));
        System.out.println("member started at " + ignite.cluster().localNode().addresses());
        if (arguments.length == 1) {
            return;
        }
        IgniteCache<Integer, String> cache = ignite.getOrCreateCache(new CacheConfiguration<Integer, String>("shop")
                .setCacheMode(CacheMode.REPLICATED)
                .setWriteSynchronizationMode(CacheWriteSynchronizationMode.FULL_SYNC)
                .setAffinity(new RendezvousAffinityFunction(false, 8)));
        IntStream.range(0, RECORDS).forEach(key -> cache.put(key, arguments[1].repeat(REPETITIONS)));
        System.out.println(
                "stored " + cache.size() + " on " + ignite.cluster().nodes().size() + " nodes");
        System.exit(0);
    }
}
