package io.dunlin.agent.pod;

import io.dunlin.agent.pod.JvmRoster.Role;
import io.dunlin.kubernetes.pairs.Pairings;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Takes the port that makes a JVM its pod's member. A JVM from {@code exec} holds it only until the pod's own program wants it. */
final class PairingPort {
    /** The TCP and UDP port between members. Calico drops the pods' datagrams to VXLAN's. */
    static final int NUMBER = 7948;

    private static final Duration HANDOVER = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private PairingPort() {}

    /** Returns the listener, or nothing if another program keeps the port. */
    static Optional<ServerSocketChannel> take(InetAddress own, PodCandidate.Environment jvm) throws IOException {
        JvmRoster roster = jvm.roster();
        long start = System.nanoTime();
        boolean hasClaimed = false;
        while (true) {
            // Looking first ensures one more attempt after the visitor has gone.
            boolean mayWait = !jvm.isFromExec() && roster.has(Role.VISITOR);
            try {
                ServerSocketChannel listener = Pairings.listen(new InetSocketAddress(own, NUMBER));
                roster.enter(jvm.isFromExec() ? Role.VISITOR : Role.MEMBER, "");
                return Optional.of(listener);
            } catch (BindException _) {
                if (!mayWait || System.nanoTime() - start > HANDOVER.toNanos()) {
                    return Optional.empty();
                }
            }
            if (!hasClaimed) {
                hasClaimed = true;
                roster.enter(Role.CLAIMANT, "");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
