package io.dunlin.swarm.spec;

/** The accounts that have a meaning of their own for a program task. */
public final class ProgramUsers {
    /** The account of a program whose specification names no user. */
    public static final String DEFAULT = "nobody";

    /** The node's own account. */
    public static final String ROOT = "root";

    private ProgramUsers() {}
}
