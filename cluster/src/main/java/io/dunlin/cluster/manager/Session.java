package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Sends a worker's RPCs to any manager, and fails over to the next one. Thread-safe. */
final class Session implements Closeable {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Supplier<List<List<InetSocketAddress>>> managers;
    private final Host host;
    private final Duration patience;
    private final Requests requests;
    private final RpcClient calls;
    private final Set<InetSocketAddress> failing = ConcurrentHashMap.newKeySet();

    /**
     * Creates the session of one node.
     *
     * @param tls supplies the context for each new connection, because certificates are renewed
     * @param managers supplies the managers' current addresses in tiers: a tier is tried only when all earlier ones
     *     have failed
     * @param patience the timeout of a change
     */
    Session(
            String node,
            Supplier<SSLContext> tls,
            Supplier<List<List<InetSocketAddress>>> managers,
            Host host,
            Duration patience) {
        this.managers = managers;
        this.host = host;
        this.patience = patience;
        this.requests = new Requests(node, host.clock());
        this.calls = new RpcClient(tls, host.nanoClock());
    }

    /**
     * Commits a command, retrying until it has an outcome.
     *
     * @throws Refused if the managers do not accept it from this node, or have no quorum
     * @throws IOException if no manager is reachable; the command may or may not have taken effect
     */
    Outcome change(Command command) throws IOException {
        Request request = requests.next(command);
        byte[] question = new ByteWriter()
                .constant(RpcMethod.DECIDE)
                .raw(request.toBytes())
                .toBytes();
        try {
            return Outcome.read(ask(question, patience));
        } finally {
            requests.end(request);
        }
    }

    /** Tries the managers repeatedly, until one responds or the timeout expires. */
    ByteReader ask(byte[] question, Duration limit) throws IOException {
        long end = host.end(limit);
        while (true) {
            try {
                return askOnce(question, limit);
            } catch (Refused e) {
                throw e;
            } catch (IOException e) {
                if (host.isOver(end) || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            host.pause(PAUSE);
        }
    }

    /** Tries each manager at most once, until one responds. */
    ByteReader askOnce(byte[] question, Duration timeout) throws IOException {
        var reasons = new TreeSet<String>();
        for (InetSocketAddress manager : candidates()) {
            try {
                ByteReader answer = calls.call(manager, question, timeout);
                failing.remove(manager);
                return answer;
            } catch (Refused e) {
                throw e;
            } catch (IOException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e; // The node is closing, so no other manager is tried.
                }
                failing.add(manager);
                reasons.add(reason(manager, e));
            }
        }
        throw new IOException(
                reasons.isEmpty()
                        ? "no manager address is known: provide one with \"overlay-node swarm join MANAGER\""
                        : "no manager responds: " + String.join(", ", reasons));
    }

    private static String reason(InetSocketAddress manager, IOException failure) {
        String address = manager.getHostString() + ":" + manager.getPort();
        String text = failure.getMessage();
        if (text == null) { // The manager closed the connection.
            return address + " has no leader, or is behind";
        }
        return text.contains(address) ? text : address + " (" + text + ")";
    }

    /**
     * Returns the managers in the order in which to try them. Each tier is shuffled to spread the workers. Managers
     * whose last call failed come last in their tier, because a dead address costs a connect timeout.
     */
    List<InetSocketAddress> candidates() {
        Set<InetSocketAddress> last = Set.copyOf(failing);
        List<InetSocketAddress> all = new ArrayList<>();
        for (List<InetSocketAddress> tier : managers.get()) {
            List<InetSocketAddress> ordered = new ArrayList<>(tier);
            Collections.shuffle(ordered, host.random());
            ordered.sort(Comparator.comparing(last::contains));
            all.addAll(ordered);
        }
        failing.retainAll(all);
        return all;
    }

    /** Sends the answer to a query to each manager in turn, until the manager that asked accepts it. */
    void tell(byte[] offer) throws IOException {
        for (InetSocketAddress manager : candidates()) {
            try {
                if (calls.call(manager, offer, patience).flag()) {
                    return;
                }
            } catch (IOException e) {
                // This manager did not send the query, or will resend it.
            }
        }
    }

    /** Closes the connections from the host's old address. */
    void moved() throws IOException {
        calls.reset();
    }

    @Override
    public void close() throws IOException {
        calls.close();
    }
}
