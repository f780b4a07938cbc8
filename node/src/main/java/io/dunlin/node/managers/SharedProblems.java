package io.dunlin.node.managers;

import io.dunlin.node.Problem;
import java.util.List;
import java.util.function.Supplier;

/** A source of problems of which some concern other nodes, so that a manager learns of them without this one. */
public interface SharedProblems extends Supplier<List<Problem>> {
    /** Returns only the problems that a manager cannot see unless this node reports them. */
    List<Problem> own();
}
