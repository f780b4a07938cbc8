package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.raft.Quorum;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Commits requests through Raft. The leader commits a request locally, and a follower forwards it to the leader.
 * Requests are retried across leader changes.
 */
final class Proposer {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    /**
     * How long a request waits for a stopped manager to restart. The timeout exceeds the maximum restart backoff, so
     * after a full disk has been cleaned up, the very next request succeeds.
     */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(3);

    private final Consensus consensus;
    private final AddressBook managers;
    private final RpcClient rpc;
    private final Host host;
    private final Duration commitTimeout;

    /**
     * Creates the proposer.
     *
     * @param commitTimeout how long a change may wait for a leader
     */
    Proposer(Consensus consensus, AddressBook managers, RpcClient rpc, Host host, Duration commitTimeout) {
        this.host = host;
        this.consensus = consensus;
        this.managers = managers;
        this.rpc = rpc;
        this.commitTimeout = commitTimeout;
    }

    /**
     * Commits a request, retrying until it has an outcome.
     *
     * @throws RejectedException if there is no quorum; the message names the unreachable managers
     */
    Outcome commit(Request request) throws IOException {
        long deadline = host.deadline(commitTimeout);
        long restarted = host.deadline(RESTART_TIMEOUT);
        boolean wasSent = false;
        while (true) {
            Optional<Peer> leader = consensus.leader();
            try {
                if (leader.isPresent()) {
                    wasSent = true;
                    return leader.get().equals(consensus.identity().self())
                            ? commitLocally(request)
                            : forward(leader.get(), request);
                }
            } catch (RejectedException e) {
                throw e;
            } catch (IOException e) {
                // The leader has changed or is about to change. Retrying is safe: the request keeps its sequence
                // number, so it is applied at most once.
            }
            Optional<String> stopped = stopped();
            if (stopped.isPresent() && (host.isExpired(restarted) || host.isExpired(deadline))) {
                String text = stopped.get() + (wasSent ? "; this change may still take effect" : "");
                // A worker treats a rejection as permanent, but fails over to the next manager after any other error.
                throw consensus.quorum().voting().size() > 1
                        ? new IOException(text + "; use another manager in the meantime")
                        : new RejectedException(text);
            }
            if (host.isExpired(deadline)) {
                throw new RejectedException(describeNoQuorum());
            }
            host.pause(RETRY_INTERVAL);
        }
    }

    /**
     * Commits a request on this manager, which must be the leader. Never throws {@link RejectedException}, so the caller may
     * retry after any failure.
     */
    Outcome commitLocally(Request request) throws IOException {
        try {
            return Proposals.propose(consensus, request).get(LEADER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("this manager is not the leader, or cannot commit", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted: the change may or may not have taken effect");
        }
    }

    private Outcome forward(Peer leader, Request request) throws IOException {
        InetSocketAddress address = managers.find(leader.node())
                .orElseThrow(() -> new IOException("the address of manager " + leader.node() + " is unknown"));
        byte[] call = new ByteWriter()
                .constant(RpcMethod.DECIDE)
                .byteArray(request.toBytes())
                .toBytes();
        return Outcome.read(rpc.call(address, call, LEADER_TIMEOUT));
    }

    /** Returns why this manager is stopped; empty if it is running. */
    Optional<String> stopped() {
        return consensus
                .stoppedBy()
                .map(cause ->
                        "this manager is stopped, because " + cause + ". It restarts automatically once that is fixed");
    }

    private String describeNoQuorum() {
        Quorum quorum = consensus.quorum();
        List<Peer> unreachable = quorum.unreachable();
        String missing = unreachable.isEmpty()
                ? "they have not elected a leader yet"
                : "these are unreachable: "
                        + unreachable.stream()
                                .map(peer -> peer.node()
                                        + managers.find(peer.node())
                                                .map(at -> " (" + at.getHostString() + ":" + at.getPort() + ")")
                                                .orElse(""))
                                .collect(Collectors.joining(", "));
        return "no quorum: " + quorum.needed() + " of " + quorum.voting().size() + " managers are needed, and "
                + missing;
    }
}
