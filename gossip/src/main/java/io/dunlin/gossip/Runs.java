package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.RunAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Rules for run IDs, which tell the runs of a member apart (docs/adr/0098). Incarnation numbers cannot, because each
 * refutation and each metadata change raises them too. Confined to the protocol thread.
 *
 * <ol>
 *   <li>A member's run ID is the wall-clock time of its start, in milliseconds.
 *   <li>Peers keep the highest ID that they have seen for a name at an address. An update without one, or with a stale one,
 *       therefore changes nothing.
 *   <li>If the ID of a live member rises, it has restarted. The first ID that a peer learns is no restart.
 *   <li>A member that hears of a higher ID for itself, because its clock has been set back, takes the next one.
 * </ol>
 */
final class Runs {
    /** How often a member raises its own ID. Two processes with one name and address would otherwise never stop. */
    static final int MAX_RAISES = 4;

    private final Clock clock;
    private long own;
    private int raises;

    Runs(Clock clock) {
        this.clock = clock;
    }

    void start() {
        own = Math.max(1, clock.currentTimeMillis());
    }

    /** Returns the address with the local member's run ID. */
    InetSocketAddress withOwn(InetSocketAddress address) {
        return RunAddress.of(address, own);
    }

    /** Raises the local member's ID above that of an update about it, if necessary. Returns whether it has changed. */
    boolean raiseAbove(Alive claim, NodeState self) {
        long claimed = plausibleRun(claim.address());
        if (claimed <= own || raises == MAX_RAISES || !claim.address().equals(self.address())) {
            return false;
        }
        raises++;
        own = claimed + 1;
        return true;
    }

    /** Returns the announced address with the highest run ID that is known for the member there. */
    InetSocketAddress merge(@Nullable NodeState known, InetSocketAddress announced) {
        long before = known != null && known.address().equals(announced) ? of(known) : 0;
        return RunAddress.of(announced, Math.max(before, plausibleRun(announced)));
    }

    /** An ID that is too far ahead counts as none, because the member could never exceed it. */
    private long plausibleRun(InetSocketAddress address) {
        long run = RunAddress.runOf(address);
        return run <= Incarnations.latestPlausibleMillis(clock.currentTimeMillis()) ? run : 0;
    }

    /** Returns a member's run ID, or 0 if it is unknown. */
    static long of(NodeState member) {
        return RunAddress.runOf(member.address());
    }

    /** Returns whether two successive states of a live member belong to different runs. */
    static boolean isRestart(NodeState before, NodeState now) {
        return of(before) != 0 && of(now) > of(before);
    }
}
