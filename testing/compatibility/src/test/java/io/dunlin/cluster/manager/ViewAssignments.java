package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.NodeView;
import java.util.List;

/** Lets tests in other packages create assignments. */
public final class ViewAssignments {
    private ViewAssignments() {}

    public static Assignments of(NodeView view) {
        return new Assignments(0, view, List.of());
    }
}
