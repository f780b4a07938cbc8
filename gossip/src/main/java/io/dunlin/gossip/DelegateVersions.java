package io.dunlin.gossip;

import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.util.List;

/**
 * Negotiates the delegate version, which is memberlist's term for the version of the application protocol on top of
 * membership. In memberlist, {@code verifyProtocol} (state.go) allows a state exchange only if every member uses a
 * version that all members support. Programs without a delegate support only version 0, and Serf supports 2 to 5. This
 * library does not interpret other applications' messages, so it accepts any version and adopts the one that the other
 * members require.
 */
final class DelegateVersions {
    /** The value that a member advertises as its maximum delegate version to signal that it accepts any version. */
    static final int ANY = 255;

    /**
     * The value that a member advertises as its maximum delegate version to signal that it accepts any version and also
     * supports replicated tables. This is a capability flag, not a real version.
     */
    static final int ANY_AND_TABLES = 254;

    private DelegateVersions() {}

    static boolean acceptsAny(Versions versions) {
        return versions.delegateMin() == 0 && versions.delegateMax() >= ANY_AND_TABLES;
    }

    static boolean supportsTables(Versions versions) {
        return versions.delegateMin() == 0 && versions.delegateMax() == ANY_AND_TABLES;
    }

    /**
     * Returns the delegate version closest to {@code current} that all alive members support, or {@code current} if
     * they have no version in common.
     */
    static int common(int current, List<NodeState> ours, List<NodeState> theirs) {
        int min = 0;
        int max = ANY;
        for (List<NodeState> members : List.of(ours, theirs)) {
            for (NodeState member : members) {
                if (member.state() == State.ALIVE && VersionRanges.isKnown(member.versions())) {
                    min = Math.max(min, member.versions().delegateMin());
                    max = Math.min(max, member.versions().delegateMax());
                }
            }
        }
        return min > max ? current : Math.clamp(current, min, max);
    }

    /** Returns a copy of {@code versions} with the given current delegate version. */
    static Versions withDelegateVersion(int delegate, Versions versions) {
        return new Versions(
                versions.protocolMin(),
                versions.protocolMax(),
                versions.protocol(),
                versions.delegateMin(),
                versions.delegateMax(),
                delegate);
    }

    /**
     * Returns the member list to send to a peer in a push/pull exchange. Members that accept any delegate version are
     * listed with the local member's version. They will switch to that version anyway, as soon as they learn that the
     * cluster requires it.
     */
    static List<NodeState> normalize(int current, List<NodeState> members) {
        boolean isAlike = members.stream().noneMatch(member -> differs(current, member.versions()));
        return isAlike
                ? members
                : members.stream()
                        .map(member ->
                                differs(current, member.versions()) ? withDelegateVersion(current, member) : member)
                        .toList();
    }

    private static boolean differs(int current, Versions versions) {
        return versions.delegate() != current && acceptsAny(versions);
    }

    private static NodeState withDelegateVersion(int delegate, NodeState member) {
        return new NodeState(
                member.name(),
                member.address(),
                member.meta(),
                member.incarnation(),
                member.state(),
                withDelegateVersion(delegate, member.versions()));
    }
}
