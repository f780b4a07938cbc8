package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The transport for Raft messages. One virtual thread per peer sends all queued messages in a batch and waits for the
 * acknowledgment. Messages that cannot be sent are dropped, which Raft tolerates.
 */
final class PeerLinks implements Consensus.Sender, Closeable {
    private static final int MOST_WAITING = 256;

    /**
     * The maximum size of a peer's queue, which grows while a write to a stalled peer blocks. A single message, such as
     * a snapshot, may exceed it.
     */
    private static final int MAX_WAITING_BYTES = 4 << 20;

    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final AddressBook managers;
    private final RpcClient calls;
    private final Host host;
    private final Supplier<Optional<byte[]>> endorsement;
    private final Map<String, Way> ways = new ConcurrentHashMap<>();

    /**
     * Creates the transport.
     *
     * @param endorsement supplies this manager's {@link Identity#endorsement}
     */
    PeerLinks(AddressBook managers, RpcClient calls, Host host, Supplier<Optional<byte[]>> endorsement) {
        this.endorsement = endorsement;
        this.managers = managers;
        this.calls = calls;
        this.host = host;
    }

    @Override
    public void send(Peer to, byte[] message) {
        ways.computeIfAbsent(to.node(), Way::new).offer(message);
    }

    /** The queue and the sending thread for one peer. */
    private final class Way implements Runnable {
        private final BlockingQueue<byte[]> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
        private final String node;
        private final Thread thread;

        Way(String node) {
            this.node = node;
            this.thread = Thread.ofVirtual().name("dunlin-to-" + node).start(this);
        }

        void offer(byte[] message) {
            long bytes = 0;
            for (byte[] each : waiting) {
                bytes += each.length;
            }
            if (bytes <= MAX_WAITING_BYTES) {
                var _ = waiting.offer(message);
            }
        }

        @Override
        public void run() {
            try {
                while (true) {
                    var messages = new ArrayList<byte[]>();
                    messages.add(waiting.take());
                    waiting.drainTo(messages);
                    // A peer closes old connections when a root CA rotation completes. Losing heartbeats over that
                    // would cost the leader its term, so a quick failure gets a second attempt.
                    long quick = host.end(PAUSE);
                    if (!isSent(messages) && (host.isOver(quick) || !isSent(messages))) {
                        waiting.clear();
                        host.pause().sleep(PAUSE);
                    }
                }
            } catch (InterruptedException e) {
                // The transport was closed.
            }
        }

        private boolean isSent(List<byte[]> messages) {
            Optional<InetSocketAddress> address = managers.find(node);
            if (address.isEmpty()) {
                return false;
            }
            var question = new ByteWriter().constant(RpcMethod.AGREE).all(messages, ByteWriter::raw);
            endorsement.get().ifPresent(question::raw);
            try {
                calls.call(address.get(), question.toBytes(), PATIENCE).end();
                return true;
            } catch (IOException e) {
                return false;
            }
        }
    }

    @Override
    public void close() {
        ways.values().forEach(way -> way.thread.interrupt());
    }
}
