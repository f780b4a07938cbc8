package io.dunlin.kubernetes.pairs;

import io.dunlin.common.threads.Flag;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Runs a node and a handshake once, on a free port and with a random key, and discards them. That loads and links their code,
 * which is most of the time that the first real ones would take.
 */
public final class Rehearsal {
    private static final int KEY_BYTES = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private Rehearsal() {}

    /** Rehearses at an address of this host. */
    public static void run(InetAddress own) throws IOException, InterruptedException {
        var secret = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(secret);
        var workload = new Workload("rehearsal", "rehearsal", "", Map.of());
        try (KeyRing keys = KeyRing.of(secret);
                ServerSocketChannel listener = Pairings.listen(new InetSocketAddress(own, 0));
                PairNode node = PairNode.start("rehearsal", new InetSocketAddress(own, PairNode.freePort(own)));
                Pairings pairings = Pairings.start(listener, node, _ -> Set.of(), workload, keys, _ -> false)) {
            var answered = new Flag();
            pairings.notifyOfAnswers(answered::set);
            // The handshake fails at its very end, because a node cannot be its own peer.
            var _ = pairings.ask(
                    (InetSocketAddress) Objects.requireNonNull(listener.getLocalAddress()),
                    workload.id(),
                    System.nanoTime());
            var _ = NodeConfig.Engine.AUTO.load();
            var _ = answered.await(TIMEOUT.toNanos());
        }
    }
}
