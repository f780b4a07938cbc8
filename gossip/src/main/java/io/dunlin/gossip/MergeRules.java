package io.dunlin.gossip;

import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import org.jspecify.annotations.Nullable;

/**
 * SWIM's rules for merging a membership update, as implemented by memberlist. An alive message takes effect only if its
 * incarnation is greater than the known one. A suspect or dead message takes effect if its incarnation is equal or
 * greater. At equal incarnations, dead overrides suspect, and suspect overrides alive. A member refutes a suspect or
 * dead message about itself by announcing a greater incarnation. All methods are pure functions.
 */
final class MergeRules {
    private MergeRules() {}

    /** The action to take in response to a membership update. */
    enum Verdict {
        /** Ignore the update, because it is stale or already known. */
        IGNORE,
        /** Mark the member as alive, with the address, metadata and versions from the alive message. */
        ALIVE,
        /** Mark the member as suspect. */
        SUSPECT,
        /** Record another confirmation of an existing suspicion. */
        CONFIRM,
        /** Mark the member as dead, or as having left gracefully if the dead message came from that member itself. */
        GONE,
        /**
         * Refute the update by announcing a higher incarnation number. This applies to incorrect updates about the
         * local member.
         */
        REFUTE,
        /** Report that another process is using the name of a live member. */
        CONFLICT
    }

    /**
     * Returns the action for an alive message.
     *
     * @param known the member's known state, or null if it is unknown
     * @param self whether the message is about the local member
     * @param reclaimable whether the member has been dead long enough for its name to be reused at another address
     */
    static Verdict alive(@Nullable NodeState known, Alive alive, boolean self, boolean reclaimable) {
        if (known == null) {
            return alive.incarnation() == 0 ? Verdict.IGNORE : Verdict.ALIVE;
        }
        if (!known.address().equals(alive.address())) {
            boolean free = known.state() == State.LEFT || known.state() == State.DEAD && reclaimable;
            return free && !self ? Verdict.ALIVE : Verdict.CONFLICT;
        }
        if (self) {
            boolean old = alive.incarnation() < known.incarnation();
            boolean own = alive.incarnation() == known.incarnation()
                    && alive.meta().equals(known.meta())
                    && alive.versions().equals(known.versions());
            return old || own ? Verdict.IGNORE : Verdict.REFUTE;
        }
        return alive.incarnation() > known.incarnation() ? Verdict.ALIVE : Verdict.IGNORE;
    }

    static Verdict suspect(@Nullable NodeState known, Suspect suspect, boolean self) {
        if (known == null || suspect.incarnation() < known.incarnation()) {
            return Verdict.IGNORE;
        }
        return switch (known.state()) {
            case ALIVE -> self ? Verdict.REFUTE : Verdict.SUSPECT;
            case SUSPECT -> Verdict.CONFIRM;
            case DEAD, LEFT -> Verdict.IGNORE;
        };
    }

    static Verdict dead(@Nullable NodeState known, Dead dead, boolean self) {
        if (known == null || dead.incarnation() < known.incarnation()) {
            return Verdict.IGNORE;
        }
        return switch (known.state()) {
            case ALIVE, SUSPECT -> self ? Verdict.REFUTE : Verdict.GONE;
            // Accept a leave announcement from a member that was already declared dead, so that its name can be reused
            // immediately.
            case DEAD ->
                !self && dead.from().equals(dead.node()) && dead.incarnation() > known.incarnation()
                        ? Verdict.GONE
                        : Verdict.IGNORE;
            case LEFT -> Verdict.IGNORE;
        };
    }
}
