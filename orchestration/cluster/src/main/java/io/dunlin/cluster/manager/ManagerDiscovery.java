package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.Role;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Exchanges known manager addresses with the other managers, at startup and then periodically, because host addresses
 * can change.
 */
final class ManagerDiscovery implements Closeable {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The number of consecutive failed address exchanges after which a manager is considered unreachable. A manager
     * that has just been promoted or restarted may miss one exchange.
     */
    private static final int FAILED_ROUNDS = 2;

    private final String self;
    private final AddressBook book;
    private final RpcClient rpc;
    private final ClusterStore store;

    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private final Loop loop;

    ManagerDiscovery(String self, AddressBook book, RpcClient rpc, ClusterStore store, Host host) {
        this.self = self;
        this.book = book;
        this.rpc = rpc;
        this.store = store;

        this.loop = host.supervisor()
                .loop(
                        "dunlin-manager-discovery",
                        Loop.OnFailure.RESTART,
                        new Rounds(this::runRound, () -> host.pause(INTERVAL)));
        loop.start();
    }

    /**
     * Returns the managers that did not respond to the latest address exchanges. A Raft follower has no other way to
     * detect unreachable managers.
     */
    Set<String> unreachable() {
        return failures.entrySet().stream()
                .filter(each -> each.getValue() >= FAILED_ROUNDS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private void runRound() {
        removeFormerManagers();
        rpc.closeExpired(); // The last manager makes no calls.
        exchangeWithAll();
    }

    private void removeFormerManagers() {
        List<String> known = book.nodes();
        try {
            book.removeAll(store.read(state -> known.stream()
                    .filter(id -> state.wasRemoved(id)
                            || state.node(id)
                                    .filter(node -> node.role() == Role.WORKER)
                                    .isPresent())
                    .toList()));
        } catch (IOException e) {
            // This manager has stopped, and its supervisor reports the failure. The cleanup is retried in the next
            // round.
        }
    }

    private void exchangeWithAll() {
        List<String> others =
                book.nodes().stream().filter(id -> !id.equals(self)).toList();
        failures.keySet().retainAll(others);
        try (var all = BlockingThreads.executor()) {
            for (String other : others) {
                book.find(other).ifPresent(address -> all.execute(() -> exchange(other, address)));
            }
        }
    }

    private void exchange(String other, InetSocketAddress address) {
        byte[] request =
                new ByteWriter().constant(RpcMethod.MEET).bytes(book.toBytes()).toBytes();
        try {
            book.merge(rpc.call(address, request, RPC_TIMEOUT));
            failures.remove(other);
        } catch (RejectedException | MalformedBytesException e) {
            failures.remove(other); // The manager is reachable, but its state is stale or its version differs.
        } catch (IOException e) {
            failures.merge(other, 1, (before, one) -> Math.min(before + one, FAILED_ROUNDS));
        }
    }

    @Override
    public void close() {
        loop.stop();
    }
}
