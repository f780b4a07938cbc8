package io.dunlin.node.platform;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The hosts of a cluster in memory: each has an address on one {@link MemoryPlatform}, and can be cut off. Thread-safe. */
public final class MemoryHosts {
    /** The start of 198.18.0.0/15, the range reserved for network benchmarks (RFC 2544). */
    private static final long FIRST_ADDRESS = 0xC612_0000L;

    private static final int MAX_HOSTS = 1000;

    private final Set<InetAddress> cutOff = ConcurrentHashMap.newKeySet();
    private final Map<InetAddress, Set<InetAddress>> cutLinks = new ConcurrentHashMap<>();
    private final MemoryPlatform platform = new MemoryPlatform(this::isReachable);

    @GuardedBy("this")
    private final Map<String, IpAddress> addresses = new LinkedHashMap<>();

    public Platform platform() {
        return platform;
    }

    /** Returns a host's address, which is new unless the host has been added before. */
    public synchronized IpAddress add(String name) {
        if (addresses.size() == MAX_HOSTS && !addresses.containsKey(name)) {
            throw new IllegalStateException("at most " + MAX_HOSTS + " nodes can be in memory");
        }
        return addresses.computeIfAbsent(name, _ -> IpAddress.ofIpv4((int) (FIRST_ADDRESS + addresses.size() + 1)));
    }

    /** Cuts a host off from all others, or reconnects it. Returns whether it was cut off before. */
    public synchronized boolean setCutOff(String name, boolean isCutOff) {
        return isCutOff ? !cutOff.add(addressOf(name)) : cutOff.remove(addressOf(name));
    }

    /** Cuts the link between two hosts in both directions, or restores it. */
    public synchronized void setLinkCut(String one, String other, boolean isCut) {
        InetAddress first = addressOf(one);
        InetAddress second = addressOf(other);
        if (first.equals(second)) {
            throw new IllegalArgumentException("a link connects two nodes, but both are " + one);
        }
        setCut(first, second, isCut);
        setCut(second, first, isCut);
    }

    private void setCut(InetAddress from, InetAddress to, boolean isCut) {
        Set<InetAddress> unreachable = cutLinks.computeIfAbsent(from, _ -> ConcurrentHashMap.newKeySet());
        var _ = isCut ? unreachable.add(to) : unreachable.remove(to);
    }

    private boolean isReachable(InetAddress from, InetAddress to) {
        return !cutOff.contains(from)
                && !cutOff.contains(to)
                && !cutLinks.getOrDefault(from, Set.of()).contains(to);
    }

    @GuardedBy("this")
    private InetAddress addressOf(String name) {
        IpAddress address = addresses.get(name);
        if (address == null) {
            throw new IllegalStateException("there is no node " + name + ": the nodes are " + addresses.keySet());
        }
        return address.toInetAddress();
    }

    /** Closes nodes in parallel, because each waits for its connections to drain. Throws the first failure. */
    public static void closeAll(Collection<? extends Closeable> nodes) throws IOException {
        var failures = new ConcurrentLinkedQueue<IOException>();
        try (var all = BlockingThreads.executor()) {
            for (Closeable node : nodes) {
                all.execute(() -> {
                    try {
                        node.close();
                    } catch (IOException e) {
                        failures.add(e);
                    }
                });
            }
        }
        if (!failures.isEmpty()) {
            throw failures.remove();
        }
    }
}
