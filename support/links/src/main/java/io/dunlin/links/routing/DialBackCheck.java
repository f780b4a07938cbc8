package io.dunlin.links.routing;

import static io.dunlin.links.envelope.LinkMessage.DATA_PATH;
import static io.dunlin.links.envelope.LinkMessage.GOSSIP_TCP;
import static io.dunlin.links.envelope.LinkMessage.GOSSIP_UDP;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.links.envelope.LinkMessage.CheckReport;
import io.dunlin.links.envelope.LinkMessage.CheckRequest;
import io.dunlin.links.forwarding.PeerLink;
import io.dunlin.links.routing.Reachability.Port;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One dial-back check, on the member that is checked. In each round it asks the other end of a link to send a token to
 * the ports that have not received it yet, and waits for the report. The check ends as soon as every port has.
 *
 * <p>A port counts as blocked only after a number of rounds. Each round passes through both members' protocol threads,
 * so a pause of either one cannot fail the check. If the member advertises an address of its host, the link's source
 * address was translated, and no token at all has arrived, the member is behind NAT, and a few rounds suffice. Otherwise
 * the check continues for three seconds.
 */
final class DialBackCheck {
    private static final int QUICK_ROUNDS = 3;
    private static final long QUICK_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MIN_PATIENT_ROUNDS = 8;
    private static final long PATIENT_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Clock clock;
    private final PeerLink link;
    private final CheckRequest request;
    private final Predicate<InetAddress> isLocal;
    private final Consumer<Outcome> done;
    private final long startNanos;
    private @Nullable CheckReport report;
    private Clock.Timer timer = () -> {};
    private boolean awaitsReport;
    private boolean isTranslated;
    private boolean expectsNat;
    private boolean isDone;
    private long roundNanos;
    private int rounds;
    private int dialed;
    private int untestable;
    private int arrived;

    /** How a check ended. */
    sealed interface Outcome {}

    /**
     * The check has a result for each port.
     *
     * @param isTranslated whether the observed address is neither one of the host's nor the advertised one
     */
    record Checked(CheckReport report, boolean isTranslated, Port gossipTcp, Port gossipUdp, Port dataPath)
            implements Outcome {
        boolean isBlocked() {
            return gossipTcp == Port.BLOCKED || gossipUdp == Port.BLOCKED || dataPath == Port.BLOCKED;
        }
    }

    /** The other end is outbound-only, and has named its home nodes. */
    record Referred(List<InetSocketAddress> homes) implements Outcome {}

    /** The link was closed. That also ends a check whose peer never responds, because a silent link is closed. */
    record Aborted() implements Outcome {}

    DialBackCheck(
            Clock clock, PeerLink link, CheckRequest request, Predicate<InetAddress> isLocal, Consumer<Outcome> done) {
        this.clock = clock;
        this.link = link;
        this.request = request;
        this.isLocal = isLocal;
        this.done = done;
        this.startNanos = clock.nanoTime();
    }

    PeerLink link() {
        return link;
    }

    void startRound() {
        roundNanos = clock.nanoTime();
        awaitsReport = true;
        if (!link.send(new CheckRequest(request.token(), missing(), request.gossip(), request.dataPath()))) {
            timer = clock.schedule(0, () -> finish(new Aborted()));
        }
    }

    private int missing() {
        return request.ports() & ~arrived & ~untestable;
    }

    void reported(CheckReport latest) {
        if (!awaitsReport) {
            return;
        }
        awaitsReport = false;
        if (report == null) {
            InetAddress observed = latest.observed().getAddress();
            isTranslated = !observed.equals(request.gossip().getAddress()) && !isLocal.test(observed);
            // A node that advertises another address relies on port forwarding, so it gets the full time.
            expectsNat = isTranslated && isLocal.test(request.gossip().getAddress());
        }
        report = latest;
        dialed |= latest.dialed() | latest.undialable();
        untestable |= latest.untestable();
        rounds++;
        if (missing() == 0 || (missing() & latest.undialable()) != 0) {
            conclude(latest);
        } else {
            long length = rounds <= QUICK_ROUNDS ? QUICK_ROUND_NANOS : PATIENT_ROUND_NANOS;
            timer = clock.schedule(Math.max(0, roundNanos + length - clock.nanoTime()), () -> endRound(latest));
        }
    }

    private void endRound(CheckReport latest) {
        boolean isBehindNat = expectsNat && arrived == 0 && rounds >= QUICK_ROUNDS;
        if (isBehindNat || rounds >= MIN_PATIENT_ROUNDS && clock.nanoTime() - startNanos >= TIMEOUT_NANOS) {
            conclude(latest);
        } else {
            startRound();
        }
    }

    void tokenArrived(Bytes token, int port) {
        if (token.equals(request.token())) {
            arrived |= port;
            if (report != null && missing() == 0) {
                conclude(report);
            }
        }
    }

    private void conclude(CheckReport latest) {
        finish(new Checked(latest, isTranslated, result(GOSSIP_TCP), result(GOSSIP_UDP), result(DATA_PATH)));
    }

    private Port result(int port) {
        if ((arrived & port) != 0) {
            return Port.OPEN;
        }
        return (dialed & missing() & port) != 0 ? Port.BLOCKED : Port.UNTESTED;
    }

    void finish(Outcome outcome) {
        if (!isDone) {
            isDone = true;
            timer.cancel();
            done.accept(outcome);
        }
    }
}
