package io.dunlin.agent.pod;

import io.dunlin.agent.log.Console;
import io.dunlin.common.threads.Flag;
import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.nio.routing.PendingRoute;
import io.dunlin.nio.routing.SharedAddress.Choice;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Gives each outgoing connection its route. The caller's thread tries first. A connection that must wait is decided again on the
 * thread that runs {@link #step}, so that no event loop is blocked. Thread-safe.
 */
final class OutgoingCalls {
    /** Linux gives up an unanswered connection attempt after this time. */
    static final Duration MAX_WAIT = Duration.ofSeconds(127);

    /** Some answers change only with time. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Begins a connection. The result returns its current decision whenever it is asked. */
    interface Decider {
        Supplier<Decision> begin(InetSocketAddress destination, long since);
    }

    private record Call(InetSocketAddress destination, PendingRoute route, Supplier<Decision> decisions) {}

    private final Decider decider;
    private final Consumer<Decision.Unencrypted> onClearText;
    private final LongSupplier nanoClock;
    private final Queue<Call> waiting = new ConcurrentLinkedQueue<>();
    private final Flag changed = new Flag();
    private final LongAdder encrypted = new LongAdder();
    private final FailingCalls failing;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    OutgoingCalls(Decider decider, Consumer<Decision.Unencrypted> onClearText, LongSupplier nanoClock) {
        this.decider = decider;
        this.onClearText = onClearText;
        this.nanoClock = nanoClock;
        this.failing = new FailingCalls(nanoClock);
    }

    /** Decides on a connection, now or later. Does not block. */
    void route(InetSocketAddress destination, PendingRoute route) {
        var call = new Call(destination, route, decider.begin(destination, route.since()));
        if (!settle(call)) {
            waiting.add(call);
            changed.set();
        }
    }

    /** Notes that a decision may have changed. */
    void onChange() {
        if (!waiting.isEmpty()) {
            changed.set();
        }
    }

    /** Waits for a change, and then runs {@link #decideWaiting}. */
    boolean step() throws InterruptedException {
        changed.awaitAndClear(waiting.isEmpty() ? Flag.FOREVER : POLL_INTERVAL.toNanos());
        decideWaiting();
        return true;
    }

    synchronized void decideWaiting() {
        waiting.removeIf(this::settle);
    }

    /** Returns whether the connection no longer waits. */
    private boolean settle(Call call) {
        PendingRoute route = call.route();
        if (route.isDone()) {
            return true;
        }
        switch (call.decisions().get()) {
            case Decision.Encrypted(var target) -> {
                encrypted.increment();
                // The overlay would check a host name against its own names.
                var address = IpAddress.of(target.getAddress()).toInetAddress();
                succeed(call, new Choice(true, new InetSocketAddress(address, target.getPort())));
            }
            case Decision.Local(var target) -> succeed(call, new Choice(false, target));
            case Decision.Unencrypted clear -> {
                onClearText.accept(clear);
                succeed(call, new Choice(false, clear.target()));
            }
            case Decision.Refused(var message, boolean isFault) -> {
                report(call, message, isFault);
                route.refuse(new ConnectException("Connection refused: " + message));
            }
            case Decision.Undecided(var message, boolean isFault) -> {
                report(call, message, isFault);
                route.waitBecause(message);
                if (nanoClock.getAsLong() - route.since() > MAX_WAIT.toNanos()) {
                    route.refuse(new ConnectException("Connection timed out: " + message));
                }
            }
        }
        return route.isDone();
    }

    private void succeed(Call call, Choice choice) {
        failing.onSuccess(call.destination());
        call.route().decide(choice);
    }

    private void report(Call call, String message, boolean isFault) {
        if (isFault) {
            failing.onFailure(call.destination(), message);
            if (!hasWarned.getAndSet(true)) {
                Console.warn("calls fail, because " + message);
            }
        }
    }

    /** Returns the fault that has recently kept a call from working. */
    Optional<String> failure() {
        return failing.latestCause(UnencryptedPeers.FAULT_LIFETIME);
    }

    /** Returns the number of connections that took the overlay. */
    long encrypted() {
        return encrypted.sum();
    }
}
