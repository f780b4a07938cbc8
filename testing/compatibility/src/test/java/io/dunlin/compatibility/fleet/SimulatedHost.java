package io.dunlin.compatibility.fleet;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.testkit.VirtualTime;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The clock and the network of one JVM, which can be paused, throttled, cut off and killed. */
final class SimulatedHost implements Clock, Transport {
    static final InetSocketAddress SEED_NAME = InetSocketAddress.createUnresolved("seeds", 7946);

    private static final long EPOCH_MILLIS = 1_800_000_000_000L;
    private static final long MAX_LATENCY_NANOS = 5_000_000;

    final IpAddress address;
    final InetSocketAddress socket;
    int side;
    long pausedUntil;

    /** Until this time, the JVM runs only in the first tenth of each {@link #throttlePeriod}, as under a CPU quota. */
    long throttledUntil;

    long throttlePeriod = 1;

    /** The addresses of {@link #SEED_NAME}. By default, it has those of all hosts. */
    Supplier<Collection<InetSocketAddress>> zone;

    private final VirtualTime time;
    private final RandomGenerator random;
    private final Map<InetSocketAddress, SimulatedHost> running;
    private final long skewMillis;
    private @Nullable Receiver receiver;
    private boolean isKilled;

    SimulatedHost(
            IpAddress address,
            VirtualTime time,
            RandomGenerator random,
            Map<InetSocketAddress, SimulatedHost> running) {
        this.address = address;
        this.socket = new InetSocketAddress(address.toInetAddress(), SEED_NAME.getPort());
        this.time = time;
        this.random = random;
        this.running = running;
        this.zone = running::keySet;
        this.skewMillis = random.nextLong(2000);
    }

    boolean isAwake() {
        return !isKilled && time.now() >= wakesAt();
    }

    boolean isListening() {
        return receiver != null && !isKilled;
    }

    private long wakesAt() {
        long phase = time.now() % throttlePeriod;
        long nextTurn = phase <= throttlePeriod / 10 ? 0 : time.now() - phase + throttlePeriod;
        return Math.max(pausedUntil, Math.min(throttledUntil, nextTurn));
    }

    @Override
    public long nanoTime() {
        return time.now();
    }

    @Override
    public long currentTimeMillis() {
        return EPOCH_MILLIS + skewMillis + time.now() / 1_000_000;
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public Clock.Timer schedule(long delayNanos, Runnable task) {
        var isCancelled = new AtomicBoolean();
        time.after(delayNanos, () -> runWhenAwake(task, isCancelled));
        return () -> isCancelled.set(true);
    }

    private void runWhenAwake(Runnable task, AtomicBoolean isCancelled) {
        if (isKilled || isCancelled.get()) {
            return;
        }
        if (isAwake()) {
            task.run();
        } else {
            time.at(wakesAt(), () -> runWhenAwake(task, isCancelled));
        }
    }

    @Override
    public InetSocketAddress start(Receiver started) {
        receiver = started;
        running.put(socket, this);
        return socket;
    }

    @Override
    public void resolve(InetSocketAddress name, Consumer<List<InetSocketAddress>> done) {
        execute(() -> done.accept(List.copyOf(zone.get())));
    }

    private void deliver(InetSocketAddress to, Consumer<SimulatedHost> arrival) {
        SimulatedHost peer = to.isUnresolved() ? running.values().iterator().next() : running.get(to);
        if (peer != null && peer.side == side) {
            peer.schedule(random.nextLong(MAX_LATENCY_NANOS), () -> arrival.accept(peer));
        }
    }

    @Override
    public void send(InetSocketAddress to, byte[] packet) {
        deliver(to, peer -> Objects.requireNonNull(peer.receiver).packet(socket, packet.clone()));
    }

    @Override
    public void call(
            InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        var isDone = new AtomicBoolean();
        Consumer<CallResult> once = result -> {
            if (!isDone.getAndSet(true)) {
                done.accept(result);
            }
        };
        schedule(timeoutNanos, () -> once.accept(new CallResult.Failed("timed out")));
        deliver(to, peer -> {
            byte[] reply = Objects.requireNonNull(peer.receiver).call(socket, request);
            CallResult result =
                    reply == null ? new CallResult.Failed("closed") : new CallResult.Reply(Bytes.wrap(reply));
            peer.deliver(socket, _ -> execute(() -> once.accept(wantsReply ? result : new CallResult.Sent())));
        });
    }

    @Override
    public void close() {
        isKilled = true;
        running.remove(socket, this);
    }
}
