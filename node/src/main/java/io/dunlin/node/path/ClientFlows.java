package io.dunlin.node.path;

import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.TcpHeader;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the ingress VTEP of each flow from an external client to a backend on this node, so that replies return
 * through the same VTEP. A flow stays bound to its VTEP until it ends, even if another VTEP sends packets with the same
 * addresses and ports.
 *
 * <p>The table is bounded, and allocates nothing before the first flow. Each slot takes 56 bytes, and at least a
 * quarter of the slots stay free. Thread-safe: each of the {@value #SHARDS} shards is locked for the duration of a
 * lookup.
 */
final class ClientFlows {
    private static final int SHARDS = 16;
    private static final int FIRST = 64;

    /** The maximum number of slots per shard: a million in total, of which three quarters can be used. */
    private static final int MOST = 1 << 16;

    private static final int NONE = -1;

    // The layout of a record, in longs: the key, then the last-seen time (32 bits) and the state (32 bits).
    private static final int ENDS = ClientKey.WORDS - 1;
    private static final int USE = ClientKey.WORDS;
    private static final int WORDS = USE + 1;

    // State bits.
    private static final int ANSWERED = 1;
    private static final int CLIENT_ENDED = 2;
    private static final int BACKEND_ENDED = 4;
    private static final int RESET = 8;

    // Idle timeouts in seconds, the same as the balancer's.
    private static final int OPENING = 30;
    private static final int OPEN = 7500;
    private static final int OVER = 10;
    private static final int UDP = 300;

    /** The idle timeout of SCTP, whose peers send a heartbeat every 30 seconds (RFC 9260 section 16). */
    private static final int SCTP = 300;

    /**
     * The UDP idle timeout while a shard is more than half full, as happens when clients use a new port for each
     * request. It equals Linux's timeout for flows of few datagrams.
     */
    private static final int UDP_IF_CROWDED = 30;

    private final long seed;
    private final Shard[] shards = new Shard[SHARDS];

    /** @param seed a secret hash seed, so that attackers cannot choose colliding flows */
    ClientFlows(long seed) {
        this.seed = seed;
        for (int i = 0; i < SHARDS; i++) {
            shards[i] = new Shard();
        }
    }

    /**
     * Records a packet from a client.
     *
     * @param way the route to the VTEP that the packet came from
     * @param flags the TCP flags or their equivalent; 0 for UDP
     * @param now the monotonic time in seconds
     * @return false if the flow is bound to another VTEP, or the table is full
     */
    boolean fromClient(ClientKey key, Route.Remote way, int flags, int now) {
        int hash = key.hash(seed);
        Shard shard = shards[hash >>> 28];
        synchronized (shard) {
            int at = shard.find(key, hash);
            if (at == NONE) {
                at = shard.take(key, hash, now, seed);
                if (at == NONE) {
                    return false;
                }
                shard.begin(at, way);
            } else if (shard.isForgotten(at, now)) {
                shard.begin(at, way);
            } else if (!way.equals(shard.ways[at])) {
                return false;
            } else if ((flags & TcpHeader.FLAG_SYN) != 0 && shard.isOver(at)) {
                shard.begin(at, way); // the client has reused the port
            }
            shard.note(at, flags, CLIENT_ENDED, 0, now);
            return true;
        }
    }

    /**
     * Records a packet to a client.
     *
     * @param flags the TCP flags or their equivalent; 0 for UDP
     * @return the route to the flow's ingress VTEP, or null if there is no such flow
     */
    Route.@Nullable Remote toClient(ClientKey key, int flags, int now) {
        int hash = key.hash(seed);
        Shard shard = shards[hash >>> 28];
        synchronized (shard) {
            int at = shard.find(key, hash);
            if (at == NONE || shard.isForgotten(at, now)) {
                return null;
            }
            shard.note(at, flags, BACKEND_ENDED, ANSWERED, now);
            return shard.ways[at];
        }
    }

    /**
     * Returns the route to a flow's ingress VTEP without updating the flow. Used for ICMP errors that refer to the
     * flow.
     */
    Route.@Nullable Remote wayOf(ClientKey key, int now) {
        int hash = key.hash(seed);
        Shard shard = shards[hash >>> 28];
        synchronized (shard) {
            int at = shard.find(key, hash);
            return at == NONE || shard.isForgotten(at, now) ? null : shard.ways[at];
        }
    }

    /**
     * A hash table with linear probing. An expired slot is reused in place, so the entries after it remain reachable.
     */
    private static final class Shard {
        private long[] words = {};
        private Route.@Nullable Remote[] ways = {};
        private int used;
        private int rebuilt = Integer.MIN_VALUE;

        /** The current idle timeout of UDP flows, in seconds. */
        private int udp = UDP;

        int find(ClientKey key, int hash) {
            int mask = ways.length - 1;
            if (mask < 0) {
                return NONE;
            }
            for (int at = hash & mask; ways[at] != null; at = at + 1 & mask) {
                if (key.isSame(words, at * WORDS)) {
                    return at;
                }
            }
            return NONE;
        }

        /** Allocates a slot for a new flow. */
        int take(ClientKey key, int hash, int now, long seed) {
            if ((used + 1) * 4 > ways.length * 3) {
                if (rebuilt == now && ways.length == MOST) {
                    return NONE; // the shard is full, and is rebuilt at most once a second
                }
                rebuild(now, seed);
                if ((used + 1) * 4 > ways.length * 3) {
                    return NONE;
                }
            }
            int mask = ways.length - 1;
            int at = hash & mask;
            while (ways[at] != null && !isForgotten(at, now)) {
                at = at + 1 & mask;
            }
            used += ways[at] == null ? 1 : 0;
            key.write(words, at * WORDS);
            return at;
        }

        /** Removes expired flows, and grows the table if it is still more than half full. */
        private void rebuild(int now, long seed) {
            long[] oldWords = words;
            Route.@Nullable Remote[] oldWays = ways;
            udp = UDP;
            int alive = alive(now);
            if (alive * 2 > MOST) {
                udp = UDP_IF_CROWDED;
                alive = alive(now);
            }
            int places = Math.max(FIRST, oldWays.length);
            places = alive * 2 >= places && places < MOST ? places * 2 : places;
            words = new long[places * WORDS];
            ways = new Route.Remote[places];
            used = alive;
            var key = new ClientKey();
            for (int old = 0; old < oldWays.length; old++) {
                int from = old * WORDS;
                if (oldWays[old] != null && !isStale(oldWords, from, now)) {
                    key.read(oldWords, from);
                    int at = key.hash(seed) & places - 1;
                    while (ways[at] != null) {
                        at = at + 1 & places - 1;
                    }
                    ways[at] = oldWays[old];
                    System.arraycopy(oldWords, from, words, at * WORDS, WORDS);
                }
            }
            rebuilt = now;
        }

        private int alive(int now) {
            int alive = 0;
            for (int at = 0; at < ways.length; at++) {
                alive += ways[at] != null && !isForgotten(at, now) ? 1 : 0;
            }
            return alive;
        }

        void begin(int at, Route.Remote way) {
            ways[at] = way;
            words[at * WORDS + USE] = 0;
        }

        /** @param end the state bit that a FIN in this direction sets */
        void note(int at, int flags, int end, int other, int now) {
            int state = (int) words[at * WORDS + USE] & ~RESET | other;
            state |= (flags & TcpHeader.FLAG_FIN) != 0 ? end : 0;
            // a later packet clears the bit, because it shows that the RST was ignored
            state |= (flags & TcpHeader.FLAG_RST) != 0 ? RESET : 0;
            words[at * WORDS + USE] = (long) now << 32 | state;
        }

        boolean isOver(int at) {
            return hasEnded((int) words[at * WORDS + USE]);
        }

        private static boolean hasEnded(int state) {
            return (state & RESET) != 0 || (state & (CLIENT_ENDED | BACKEND_ENDED)) == (CLIENT_ENDED | BACKEND_ENDED);
        }

        boolean isForgotten(int at, int now) {
            return isStale(words, at * WORDS, now);
        }

        private boolean isStale(long[] records, int record, int now) {
            long use = records[record + USE];
            int limit = switch (ClientKey.protocol(records[record + ENDS])) {
                case IpProtocol.UDP -> udp;
                case IpProtocol.SCTP -> Math.min(limit((int) use), SCTP);
                default -> limit((int) use);
            };
            return now - (int) (use >> 32) > limit;
        }

        private static int limit(int state) {
            return hasEnded(state) ? OVER : (state & ANSWERED) == 0 ? OPENING : OPEN;
        }
    }
}
