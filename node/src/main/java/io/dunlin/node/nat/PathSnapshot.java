package io.dunlin.node.nat;

import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerPath;
import io.dunlin.node.nat.traversal.PathFinder;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link PathAgent} publishes about one peer.
 *
 * @param answeredNanos the time of the peer's latest answer on any path but the direct one, on the monotonic clock
 * @param isSilent whether the path is in use and has not answered for several seconds, or carries no data, with no
 *     other to replace it
 */
public record PathSnapshot(PathStatus status, OptionalLong answeredNanos, boolean isSilent) {
    /** Returns the successor of a snapshot. A path that has had no answer yet keeps the time of the previous one. */
    static PathSnapshot of(
            PathFinder.Report path, PathStatus status, boolean isSilent, @Nullable PathSnapshot previous) {
        OptionalLong earlier = previous == null ? OptionalLong.empty() : previous.answeredNanos();
        OptionalLong answered = path.roundTrip() == null ? earlier : OptionalLong.of(path.answeredNanos());
        return new PathSnapshot(status, answered, isSilent || path.isNarrow());
    }

    /** Returns the state of the path in use, given that of the direct path. */
    public PeerPath.State state(PeerPath.State direct) {
        if (status.kind() == PathStatus.Kind.DIRECT) {
            return direct;
        }
        if (status.kind() == PathStatus.Kind.NONE || isSilent) {
            return PeerPath.State.BLOCKED;
        }
        return status.roundTrip() == null ? PeerPath.State.UNKNOWN : PeerPath.State.OPEN;
    }
}
