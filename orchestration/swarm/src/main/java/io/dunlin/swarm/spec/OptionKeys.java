package io.dunlin.swarm.spec;

/** The keys in a task specification's map form that version 0.2.0 does not know. */
public final class OptionKeys {
    /** The prefix of each task option's key. */
    public static final String PREFIX = "option.";

    private OptionKeys() {}
}
