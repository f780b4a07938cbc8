package io.dunlin.node.platform;

import io.dunlin.node.PortPolicy;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The ports that a node tries for one of its listeners, in order. Binding a port is the only test of whether it is
 * free, so two nodes that start at the same moment cannot get the same port.
 *
 * <p>The range of free ports lies below 49152, where the source ports of the data path begin, so an ordinary node never
 * sends from a port that a peer still attributes to another node. It lies within Linux's ephemeral range, where servers
 * do not have fixed ports. The data path uses the even ports, and gossip the odd ones.
 *
 * @param ports the ports to try
 */
public record PortSearch(List<Integer> ports) {
    public static final int FIRST_FREE_PORT = 46_000;

    /** Peers reject a data-path port outside the range, so the range is part of the protocol. */
    public static final int LAST_FREE_PORT = 46_999;

    private static final int PORT_PAIRS = (LAST_FREE_PORT - FIRST_FREE_PORT + 1) / 2;

    /** The number of free ports to try. It is reached only if most of the range is in use. */
    private static final int MAX_ATTEMPTS = 100;

    private static final int EADDRINUSE = 98;

    /** Opens a listener on the given port. */
    @FunctionalInterface
    public interface Binder<T> {
        T bind(int port) throws IOException;
    }

    public PortSearch {
        ports = List.copyOf(ports);
    }

    /** Returns the search for the data-path port of the named node. */
    public static PortSearch dataPath(String node, PortPolicy policy, int configured, int defaultPort) {
        return of(node, policy, configured, defaultPort, 0);
    }

    /** Returns the search for the gossip port of the named node. */
    public static PortSearch gossip(String node, PortPolicy policy, int configured, int defaultPort) {
        return of(node, policy, configured, defaultPort, 1);
    }

    private static PortSearch of(String node, PortPolicy policy, int configured, int defaultPort, int offset) {
        if (policy == PortPolicy.FIXED || policy == PortPolicy.AUTO && configured != defaultPort) {
            return new PortSearch(List.of(configured));
        }
        int firstPair = Math.floorMod(StandInAddress.of(node).low(), PORT_PAIRS);
        IntStream free = IntStream.range(firstPair, firstPair + MAX_ATTEMPTS)
                .map(pair -> FIRST_FREE_PORT + 2 * (pair % PORT_PAIRS) + offset)
                .filter(port -> port != configured);
        IntStream all = policy == PortPolicy.FREE ? free : IntStream.concat(IntStream.of(configured), free);
        return new PortSearch(all.boxed().toList());
    }

    /** Returns whether the port is in the range from which nodes take free ports. */
    public static boolean isInFreeRange(int port) {
        return port >= FIRST_FREE_PORT && port <= LAST_FREE_PORT;
    }

    /**
     * Binds the first port that is not in use.
     *
     * @throws IOException the failure of the first port if all ports are in use, or any other failure immediately
     */
    public <T> T bind(Binder<T> binder) throws IOException {
        IOException first = null;
        for (int port : ports) {
            try {
                return binder.bind(port);
            } catch (IOException e) {
                if (!isInUse(e)) {
                    throw e;
                }
                first = first == null ? e : first;
            }
        }
        throw first == null ? new IOException("there is no port to try") : first;
    }

    /**
     * Returns whether a failure to bind may mean that the port is in use. The portable socket reports an address that
     * is not local with the same exception, in which case all other ports fail too.
     */
    private static boolean isInUse(IOException failure) {
        return failure instanceof LinuxException linux ? linux.errno() == EADDRINUSE : failure instanceof BindException;
    }
}
