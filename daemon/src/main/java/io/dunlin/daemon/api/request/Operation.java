package io.dunlin.daemon.api.request;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Declares the wire name and the kind of a {@link Request}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Operation {
    /** The value of the {@code "ask"} field, which is also the last segment of the HTTP path. */
    String name();

    /** The request kind, which determines the permitted HTTP method and the concurrency limit. */
    Kind kind();

    /**
     * The execution category of a request. Each kind has its own concurrency limit, so that one kind cannot starve the
     * others.
     */
    enum Kind {
        /** A read-only request, which may be sent with HTTP GET. */
        QUERY,
        /** A request that modifies state, reveals keys or may be slow. It requires HTTP POST. */
        COMMAND,
        /** A request that streams replies for as long as the client stays connected. It requires HTTP POST. */
        STREAM
    }
}
