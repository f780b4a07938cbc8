package io.dunlin.node.nat;

import io.dunlin.node.PathStatus;
import io.dunlin.node.traversal.PathFinder;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link PathAgent} publishes about one peer.
 *
 * @param answeredNanos the time of the peer's latest answer on any path but the direct one, on the monotonic clock
 */
public record PathSnapshot(PathStatus status, OptionalLong answeredNanos) {
    /** Returns the successor of a snapshot. A path that has had no answer yet keeps the time of the previous one. */
    static PathSnapshot of(PathFinder.Report path, PathStatus status, @Nullable PathSnapshot previous) {
        if (path.roundTrip() != null) {
            return new PathSnapshot(status, OptionalLong.of(path.answeredNanos()));
        }
        return new PathSnapshot(status, previous == null ? OptionalLong.empty() : previous.answeredNanos());
    }
}
