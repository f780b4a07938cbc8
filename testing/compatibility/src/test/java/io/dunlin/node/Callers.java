package io.dunlin.node;

import io.dunlin.node.state.identity.CallerFactory;

/** Creates callers, whose constructor is not public. */
public final class Callers {
    public static final CallerFactory FACTORY = Caller::new;

    private Callers() {}
}
