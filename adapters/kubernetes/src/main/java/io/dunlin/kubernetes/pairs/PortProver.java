package io.dunlin.kubernetes.pairs;

import io.dunlin.common.pacing.Backoff;
import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import io.dunlin.kubernetes.pairs.Message.Verdict.Finding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Proves to a peer that the network admits this workload to one of its ports (docs/adr/0113). Thread-safe.
 *
 * <ol>
 *   <li>The caller binds a socket, and names its port in a {@link Message.Claim}. The peer's {@link PortGrants} expect it.
 *   <li>It connects through the kernel, where every firewall on the way decides as it would for the program.
 *   <li>It asks until the peer has found the connection. Its own success proves nothing, because a proxy may have answered.
 *   <li>It resets the connection, without having sent any data.
 * </ol>
 */
final class PortProver {
    /** The next attempt takes the place of the kernel's second SYN, which would follow after a second. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(900);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(1);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);
    private static final int MAX_QUESTIONS = 80;

    /** How long a socket is remembered, for those who have read the kernel's table while it was open. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    private final InetAddress own;
    private final KernelSockets kernel;
    private final SessionLoop loop;
    private final LongSupplier nanoClock;

    /** When each recent socket was bound. */
    private final Map<Ends, Long> sockets = new ConcurrentHashMap<>();

    private record Ends(int sourcePort, InetSocketAddress server) {}

    PortProver(InetAddress own, KernelSockets kernel, SessionLoop loop, LongSupplier nanoClock) {
        this.own = own;
        this.kernel = kernel;
        this.loop = loop;
        this.nanoClock = nanoClock;
    }

    /** Starts an attempt in the background. If the session ends first, the attempt has no result. */
    void start(Session session, int port, PortProof proof) {
        loop.spawn(
                () -> {
                    attempt(session, port, proof);
                    loop.onAnswer();
                },
                _ -> proof.end());
    }

    private void attempt(Session session, int port, PortProof proof) {
        var server = new InetSocketAddress(session.peer().address().toInetAddress(), port);
        Finding finding = Finding.PENDING;
        try (KernelSockets.Client client = kernel.bind(own)) {
            sockets.put(new Ends(client.port(), server), nanoClock.getAsLong());
            if (session.claim(new Message.Claim(port, client.port(), false)).isPresent()) {
                client.connect(server, CONNECT_TIMEOUT);
                finding = awaitFinding(session, new Message.Claim(port, client.port(), true));
            }
        } catch (SocketTimeoutException _) {
            proof.onFailure(Obstacle.PORT_BLOCKED, "connections to its port " + port + " get no response");
            return;
        } catch (IOException e) {
            proof.onFailure(
                    Obstacle.PORT_REFUSED, "connections to its port " + port + " fail (" + e.getMessage() + ")");
            return;
        }
        switch (finding) {
            case SEEN -> proof.onSuccess();
            case ABSENT -> proof.onFailure(Obstacle.FAILED, "a proxy or NAT takes the connections to its port " + port);
            case PENDING -> proof.end();
        }
    }

    private static Finding awaitFinding(Session session, Message.Claim claim) {
        var backoff = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);
        for (int asked = 0; asked < MAX_QUESTIONS; asked++) {
            Optional<Finding> finding = session.claim(claim);
            if (finding.isEmpty() || finding.get() != Finding.PENDING) {
                return finding.orElse(Finding.PENDING);
            }
            LockSupport.parkNanos(backoff.next().toNanos());
        }
        return Finding.PENDING;
    }

    /** Returns whether a connection from this workload is a proof, or has recently been one. */
    boolean isProof(int sourcePort, InetSocketAddress server) {
        return sockets.containsKey(new Ends(sourcePort, server));
    }

    void tick(long now) {
        sockets.values().removeIf(boundAt -> now - boundAt > MEMORY.toNanos());
    }
}
