package io.dunlin.swarm.spec;

/** The keys of the task options in a task specification's map form. */
public final class OptionKeys {
    /** The prefix of each task option's key. */
    public static final String PREFIX = "option.";

    private OptionKeys() {}
}
