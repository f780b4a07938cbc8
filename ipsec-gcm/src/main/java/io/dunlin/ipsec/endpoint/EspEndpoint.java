package io.dunlin.ipsec.endpoint;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.vxlan.io.linux.internal.VmClock;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges encrypted datagrams with named peers, and rotates the keys without losing any. The program supplies a
 * shared secret and a {@link Transport}, and never handles a key, a nonce or a sequence number.
 *
 * <p>The secret protects only the key agreement. Each pair of peers derives its keys from an X25519 and ML-KEM exchange
 * after every start and at every rotation, so the secret can be reused, and nothing needs to be stored. Anyone who has
 * it can claim any name. As with UDP, a message may be lost or reordered, but it never arrives twice.
 *
 * <p>Thread-safe. One daemon thread runs the timers until {@link #close}. An endpoint copies each payload, and handles
 * one at a time; {@link io.dunlin.ipsec.EspSeal} has neither limit.
 */
public final class EspEndpoint implements AutoCloseable {
    /** The maximum length of a payload in bytes, whose datagram still fits into UDP. Encryption adds at most 37 bytes. */
    public static final int MAX_PAYLOAD = 65_470;

    /** Carries datagrams to the peers, for example over UDP. It need not be reliable, ordered or private. */
    @FunctionalInterface
    public interface Transport {
        /**
         * Sends a datagram, which the peer passes to {@link EspEndpoint#receive}. The timer thread and the callers of
         * {@link EspEndpoint#send} invoke this concurrently, without holding a lock. Blocking delays the key agreement with
         * all peers. On the timer thread, the first of consecutive failures is logged through {@link System.Logger}.
         */
        void send(String peer, byte[] datagram) throws IOException;
    }

    /** A decrypted message. */
    public static final class Message {
        private final String peer;
        private final byte[] payload;

        Message(String peer, byte[] payload) {
            this.peer = peer;
            this.payload = payload;
        }

        /** Returns the name of the sender. */
        public String peer() {
            return peer;
        }

        /** Returns the payload, which belongs to the caller. */
        public byte[] payload() {
            return payload;
        }
    }

    private final Transport transport;
    private final Loop timer;

    /** Guards the protocol. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Condition hasWork = lock.newCondition();
    private final EndpointProtocol protocol;

    /** Why the latest control message to a peer could not be sent. */
    private final Map<String, Exception> transportFailures = new ConcurrentHashMap<>();

    /** The peer whose control message the transport has, or null. */
    private volatile @Nullable String sendingTo;

    private volatile boolean isClosed;

    private EspEndpoint(String name, byte[] secret, Transport transport, RotationConfig config) {
        this.transport = Objects.requireNonNull(transport, "transport");
        this.protocol = new EndpointProtocol(
                Objects.requireNonNull(name, "name"),
                Objects.requireNonNull(secret, "secret"),
                Objects.requireNonNull(config, "config"),
                AeadEngines.loadBest(),
                new SecureRandom(),
                VmClock.generation(warning -> logger().log(System.Logger.Level.WARNING, warning)));
        this.timer = new Supervisor(System::nanoTime, (_, failure) -> report(failure))
                .loop("dunlin-esp-" + name, Loop.OnFailure.RESTART, this::step);
    }

    private static System.Logger logger() {
        return System.getLogger(EspEndpoint.class.getName());
    }

    private void report(Throwable failure) {
        if (!isClosed) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        }
    }

    /**
     * Starts an endpoint that rotates its keys every 12 hours. It has no peers until {@link #setPeers} is called.
     *
     * @param name a name that no other running endpoint has, of at most 255 bytes in UTF-8
     * @param secret at least 16 random bytes, the same on all peers. The array is copied, and is not changed
     * @throws IllegalArgumentException if the name is empty or too long, or the secret is too short or all zeros
     */
    public static EspEndpoint start(String name, byte[] secret, Transport transport) {
        return start(name, secret, transport, RotationConfig.DEFAULT);
    }

    /** Starts an endpoint with other rotation settings. Their byte limit assumes that no payload exceeds their MTU. */
    public static EspEndpoint start(String name, byte[] secret, Transport transport, RotationConfig config) {
        var endpoint = new EspEndpoint(name, secret, transport, config);
        endpoint.timer.start();
        return endpoint;
    }

    /**
     * Replaces the set of peers, which need not be running. Two endpoints communicate if each names the other. This
     * endpoint's own name is ignored, so all can use the same list.
     */
    public void setPeers(Collection<String> names) {
        Set<String> peers = Set.copyOf(names);
        run(() -> protocol.setPeers(peers));
        transportFailures.keySet().retainAll(peers);
    }

    /**
     * Waits until a peer is alive and has agreed on a key. Meanwhile, another thread must call {@link #receive}. A peer that has
     * stopped, or has restarted with another secret, counts as alive for up to 30 seconds.
     *
     * @throws IOException if the timeout expires; the message says what is missing
     * @throws IllegalArgumentException if there is no such peer
     */
    public void awaitKey(String peer, Duration timeout) throws IOException, InterruptedException {
        long remaining = TimeUnit.NANOSECONDS.convert(timeout);
        lock.lock();
        try {
            while (true) {
                checkOpen();
                checkPeer(peer);
                if (protocol.isAlive(peer) && protocol.hasKey(peer)) {
                    return;
                }
                if (remaining <= 0) {
                    throw noKey(peer);
                }
                remaining = changed.awaitNanos(remaining);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Encrypts a payload, and passes it to the transport on this thread.
     *
     * @throws IOException if the transport fails, or there is {@linkplain #awaitKey no key} for the peer: at first, and
     *     briefly after a restart of the peer, a long pause, a step of the clock or a restore from a snapshot
     * @throws IllegalArgumentException if there is no such peer, or the payload exceeds {@link #MAX_PAYLOAD}
     */
    public void send(String peer, byte[] payload) throws IOException {
        if (payload.length > MAX_PAYLOAD) {
            throw new IllegalArgumentException(
                    "the payload has " + payload.length + " bytes: expected at most " + MAX_PAYLOAD);
        }
        Optional<byte[]> packet = call(() -> {
            checkPeer(peer);
            return Optional.ofNullable(protocol.encrypt(peer, payload));
        });
        transport.send(peer, packet.orElseThrow(() -> call(() -> noKey(peer))));
    }

    /**
     * Processes a datagram from the transport, and returns its message. The result is empty if the datagram belongs to
     * the key agreement, is {@linkplain #rejected rejected}, or arrives after {@link #close}.
     *
     * @param datagram exactly the bytes that were received. The array is neither changed nor kept
     */
    public Optional<Message> receive(byte[] datagram) {
        lock.lock();
        try {
            return isClosed ? Optional.empty() : call(() -> Optional.ofNullable(protocol.receive(datagram)));
        } finally {
            lock.unlock();
        }
    }

    /** Requests an early key rotation. It waits for the grace period after a start, and after the previous rotation. */
    public void rotate() {
        run(protocol::rotate);
    }

    /** Returns the number of the current key, which each rotation increases, or 0 before the first key. */
    public long epoch() {
        return call(protocol::epoch);
    }

    /** Returns the number of datagrams that were malformed or replayed, had another key, or did not come from a peer. */
    public long rejected() {
        return call(protocol::rejected);
    }

    /** Wipes the keys and stops the timers. Methods other than {@link #receive} then throw {@link IllegalStateException}. */
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            changed.signalAll();
            hasWork.signal();
            protocol.close();
        } finally {
            lock.unlock();
        }
    }

    /** Only this thread sends control messages, so a transport that blocks for one peer delays no caller. */
    private boolean step() throws InterruptedException {
        awaitControl().forEach(this::sendControl);
        return !isClosed;
    }

    private List<Message> awaitControl() throws InterruptedException {
        lock.lock();
        try {
            long remaining = protocol.tickNanos();
            while (remaining > 0 && !isClosed && !protocol.hasOutput()) {
                remaining = hasWork.awaitNanos(remaining);
            }
            return isClosed ? List.of() : call(protocol::drainOutbox);
        } finally {
            lock.unlock();
        }
    }

    private void sendControl(Message datagram) {
        String peer = datagram.peer();
        sendingTo = peer;
        try {
            transport.send(peer, datagram.payload());
            transportFailures.remove(peer);
        } catch (IOException | RuntimeException e) {
            if (transportFailures.put(peer, e) == null && !isClosed) {
                logger().log(System.Logger.Level.WARNING, "cannot send to peer \"" + peer + "\"; retrying", e);
            }
        } finally {
            sendingTo = null;
        }
    }

    private void run(Runnable action) {
        var _ = call(() -> {
            action.run();
            return true;
        });
    }

    /** Runs an action under the lock, after everything that is due. */
    private <T> T call(Supplier<T> action) {
        lock.lock();
        try {
            checkOpen();
            protocol.advance(System.nanoTime(), System.currentTimeMillis());
            T result = action.get();
            changed.signalAll();
            if (protocol.hasOutput()) {
                hasWork.signal();
            }
            return result;
        } finally {
            lock.unlock();
        }
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("this endpoint has been closed");
        }
    }

    private void checkPeer(String peer) {
        if (!protocol.isPeer(Objects.requireNonNull(peer, "peer"))) {
            throw new IllegalArgumentException(
                    "unknown peer \"" + peer + "\": expected the name of another endpoint that was passed to setPeers");
        }
    }

    private IOException noKey(String peer) {
        Exception failure = transportFailures.get(peer);
        String blockedFor = sendingTo;
        String reason;
        if (failure != null) {
            reason = "the transport failed: " + failure;
        } else if (protocol.isAlive(peer)) {
            reason = "the key agreement has not finished";
        } else {
            reason = "nothing valid has arrived from it recently (" + protocol.rejected() + " datagrams rejected);"
                    + " check that it runs, has the same secret, and names this endpoint as a peer";
        }
        if (blockedFor != null) {
            reason += "; the transport has not returned from sending to \"" + blockedFor + "\"";
        }
        return new IOException("no key for peer \"" + peer + "\": " + reason, failure);
    }
}
