package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.common.threads.Loop;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The transport for Raft messages. One thread per peer sends all queued messages in a batch and waits for the
 * acknowledgment. Messages that cannot be sent are dropped, which Raft tolerates.
 *
 * <p>A thread ends when its peer has been sent nothing for a while.
 */
final class PeerLinks implements Consensus.Sender, Closeable {
    private static final int MAX_QUEUED_MESSAGES = 256;

    /**
     * The maximum size of a peer's send queue, in bytes. The queue grows while a write to a stalled peer blocks. A
     * single message, such as a snapshot, may exceed the limit.
     */
    private static final int MAX_QUEUED_BYTES = 4 << 20;

    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    /** The time without messages after which the thread of a peer ends, usually because it is no longer a manager. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    private final AddressBook managers;
    private final RpcClient rpc;
    private final Host host;
    private final Supplier<Optional<byte[]>> endorsement;
    private final Map<String, PeerQueue> queues = new ConcurrentHashMap<>();

    /** @param endorsement supplies this manager's {@link ManagerCredentials#endorsement} */
    PeerLinks(AddressBook managers, RpcClient rpc, Host host, Supplier<Optional<byte[]>> endorsement) {
        this.endorsement = endorsement;
        this.managers = managers;
        this.rpc = rpc;
        this.host = host;
    }

    @Override
    public void send(Peer to, byte[] message) {
        // Queuing inside compute() keeps an idle thread from ending while the message is added.
        queues.compute(to.node(), (node, existing) -> {
            PeerQueue peer = existing == null ? new PeerQueue(node) : existing;
            peer.offer(message);
            return peer;
        });
    }

    /** The queue and the sending thread for one peer. */
    private final class PeerQueue {
        private final BlockingQueue<byte[]> queue = new ArrayBlockingQueue<>(MAX_QUEUED_MESSAGES);
        private final String node;
        private final Loop loop;

        PeerQueue(String node) {
            this.node = node;
            this.loop = host.supervisor().loop("dunlin-raft-sender-" + node, Loop.OnFailure.RESTART, this::sendBatch);
            loop.start();
        }

        void offer(byte[] message) {
            long bytes = 0;
            for (byte[] each : queue) {
                bytes += each.length;
            }
            if (bytes <= MAX_QUEUED_BYTES) {
                var _ = queue.offer(message);
            }
        }

        /** Returns false if the peer has been idle, and this queue is no longer in use. */
        private boolean sendBatch() throws InterruptedException {
            byte[] first = queue.poll(IDLE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            if (first == null) {
                rpc.closeExpired();
                return queues.computeIfPresent(node, (_, self) -> queue.isEmpty() ? null : self) != null;
            }
            var messages = new ArrayList<byte[]>();
            messages.add(first);
            queue.drainTo(messages);
            // Retry once if the send fails immediately rather than timing out. A peer closes its old connections when a
            // root CA rotation completes, and losing heartbeats at that point would trigger a leader election.
            long quick = host.deadline(RETRY_INTERVAL);
            if (!trySend(messages) && (host.isExpired(quick) || !trySend(messages))) {
                queue.clear();
                host.pause().sleep(RETRY_INTERVAL);
            }
            return true;
        }

        private boolean trySend(List<byte[]> messages) {
            Optional<InetSocketAddress> address = managers.find(node);
            if (address.isEmpty()) {
                return false;
            }
            var request = new ByteWriter().constant(RpcMethod.AGREE).list(messages, ByteWriter::byteArray);
            endorsement.get().ifPresent(request::byteArray);
            try {
                rpc.call(address.get(), request.toBytes(), RPC_TIMEOUT).requireEnd();
                return true;
            } catch (IOException e) {
                return false;
            }
        }
    }

    @Override
    public void close() {
        queues.values().forEach(peer -> peer.loop.stop());
    }
}
