package io.dunlin.node;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A snapshot of the recent flows of one or more nodes. Immutable. Applications do not implement this interface. */
public interface FlowReport {
    /** Returns the flows, most recent first. */
    List<RecentFlow> flows();

    /** Returns the nodes whose flows are missing, sorted by name, each with the reason. */
    Map<String, String> missingNodes();

    /** Returns a human-readable description of each reason why flows may be missing, including missing nodes. */
    List<String> warnings();

    /** Returns the time since which all reporting nodes have been recording. */
    Instant since();
}
