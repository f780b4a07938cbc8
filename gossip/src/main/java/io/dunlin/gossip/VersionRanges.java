package io.dunlin.gossip;

import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks version compatibility before a peer's state is merged. It first computes the protocol and delegate version
 * ranges that all alive members support. Every member, even a dead one, must then use versions within those ranges. The
 * check covers the local and remote member lists combined.
 */
final class VersionRanges {
    private int protocolMin;
    private int protocolMax = Integer.MAX_VALUE;
    private int delegateMin;
    private int delegateMax = Integer.MAX_VALUE;

    private VersionRanges() {}

    /** Returns null if the versions are compatible, or otherwise a description of the incompatible member. */
    static @Nullable String mismatch(List<NodeState> ours, List<NodeState> theirs) {
        var ranges = new VersionRanges();
        ranges.narrow(ours);
        ranges.narrow(theirs);
        String mismatch = ranges.outside(theirs);
        return mismatch != null ? mismatch : ranges.outside(ours);
    }

    private void narrow(List<NodeState> members) {
        for (NodeState member : members) {
            Versions versions = member.versions();
            if (member.state() == State.ALIVE && isKnown(versions)) {
                protocolMin = Math.max(protocolMin, versions.protocolMin());
                protocolMax = Math.min(protocolMax, versions.protocolMax());
                delegateMin = Math.max(delegateMin, versions.delegateMin());
                delegateMax = Math.min(delegateMax, versions.delegateMax());
            }
        }
    }

    private @Nullable String outside(List<NodeState> members) {
        for (NodeState member : members) {
            Versions versions = member.versions();
            if (!isKnown(versions)) {
                continue;
            }
            if (versions.protocol() < protocolMin || versions.protocol() > protocolMax) {
                return member.name() + " uses protocol version " + versions.protocol() + ", expected " + protocolMin
                        + ".." + protocolMax;
            }
            boolean isDelegateOutside = versions.delegate() < delegateMin || versions.delegate() > delegateMax;
            if (isDelegateOutside && !DelegateVersions.acceptsAny(versions)) {
                return member.name() + " uses delegate version " + versions.delegate() + ", expected " + delegateMin
                        + ".." + delegateMax;
            }
        }
        return null;
    }

    /** Returns whether the versions are set. memberlist omits them when it does not know them. */
    static boolean isKnown(Versions versions) {
        return versions.protocolMax() != 0;
    }
}
