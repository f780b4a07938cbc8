package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.rpc.Connector;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sends a worker's RPCs to one of the managers, and fails over to another manager on error. Thread-safe. */
final class Session implements Closeable {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    /** The longest random addition in a large swarm, whose nodes would otherwise all reconnect during an election. */
    private static final Duration LARGE_SWARM_JITTER = Duration.ofSeconds(2);

    private final Host host;
    private final BooleanSupplier isLargeSwarm;
    private final Duration commitTimeout;
    private final RequestSequence requests;
    private final RpcClient rpc;
    private final Detour detour;
    private final ManagerSelector selector;
    private final CallLimiter limiter = new CallLimiter();

    /**
     * Creates a session for one node.
     *
     * @param node supplies the node's ID, which changes when a temporary node joins again
     * @param tls supplies the TLS context for each new connection, so that renewed certificates take effect
     * @param managers supplies the current addresses
     * @param commitTimeout how long to wait for a command to be committed
     */
    Session(
            Supplier<String> node,
            Supplier<SSLContext> tls,
            Supplier<ManagerSelector.Addresses> managers,
            BooleanSupplier isLargeSwarm,
            Connector connector,
            Host host,
            Duration commitTimeout) {
        this.host = host;
        this.isLargeSwarm = isLargeSwarm;
        this.commitTimeout = commitTimeout;
        this.requests = new RequestSequence(node, host.clock());
        this.rpc = new RpcClient(tls, host.nanoClock(), connector);
        this.detour = new Detour(host, connector::expectTunnel);
        this.selector = new ManagerSelector(node.get(), managers, rpc::ping, detour, host);
    }

    /**
     * Commits a command, retrying until it has an outcome.
     *
     * @throws RejectedException if the managers do not accept it from this node, or have no quorum
     * @throws IOException if no manager is reachable; the command may or may not have taken effect
     */
    Outcome change(Command command) throws IOException {
        // One thread sends all reports. Behind hundreds of address requests, they would make the node look lost.
        boolean isReport = command instanceof Command.ReportTasks || command instanceof Command.ReportCapacity;
        try (var change = new Change(command)) {
            return Outcome.read(retry(commitTimeout, isReport ? change : () -> limiter.run(commitTimeout, change)));
        }
    }

    /** A command that gets its sequence number with its first attempt, because managers limit the numbers in flight. */
    private final class Change implements CallLimiter.Call<ByteReader>, AutoCloseable {
        private final Command command;
        private @Nullable Request request;

        Change(Command command) {
            this.command = command;
        }

        @Override
        public ByteReader run() throws IOException {
            if (request == null) {
                request = requests.next(command);
            }
            byte[] payload = new ByteWriter()
                    .constant(RpcMethod.DECIDE)
                    .byteArray(request.toBytes())
                    .toBytes();
            return callOnce(payload, commitTimeout);
        }

        @Override
        public void close() {
            if (request != null) {
                requests.complete(request);
            }
        }
    }

    /** Tries the managers repeatedly, until one responds or the timeout expires. */
    ByteReader call(byte[] payload, Duration timeout) throws IOException {
        return retry(timeout, () -> limiter.run(timeout, () -> callOnce(payload, timeout)));
    }

    private ByteReader retry(Duration timeout, CallLimiter.Call<ByteReader> attempt) throws IOException {
        long deadline = host.deadline(timeout);
        while (true) {
            try {
                return attempt.run();
            } catch (RejectedException e) {
                throw e;
            } catch (IOException e) {
                if (host.isExpired(deadline) || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            host.pause(retryDelay());
        }
    }

    /** Returns how long to wait after every manager was either unreachable or leaderless. */
    Duration retryDelay() {
        return RETRY_INTERVAL.plusNanos(
                isLargeSwarm.getAsBoolean() ? host.random().nextLong(LARGE_SWARM_JITTER.toNanos()) : 0);
    }

    /** Tries each manager at most once, until one responds. */
    ByteReader callOnce(byte[] payload, Duration timeout) throws IOException {
        return selector.call(manager -> rpc.call(manager, payload, timeout));
    }

    /** Returns the addresses in failover order. */
    List<InetSocketAddress> candidates() {
        return selector.candidates();
    }

    void setDetours(Supplier<List<InetSocketAddress>> members) {
        detour.setMembers(members);
    }

    /** Returns the gossip addresses of the live members. */
    List<InetSocketAddress> members() {
        return detour.members();
    }

    /** Prefers an address at which a manager has just responded. */
    void prefer(InetSocketAddress address) {
        selector.onResponse(address);
    }

    /** Sends a query reply to each manager in turn, until the manager that issued the query accepts it. */
    void sendReply(byte[] payload) throws IOException {
        for (InetSocketAddress manager : candidates()) {
            try {
                if (rpc.call(manager, payload, commitTimeout).bool()) {
                    return;
                }
            } catch (IOException e) {
                // Ignored: either this manager did not issue the query, or it will resend the query.
            }
        }
    }

    /**
     * Closes the connections to the managers, for example after this host's address has changed. Later RPCs reconnect.
     */
    void resetConnections() throws IOException {
        rpc.reset();
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }
}
