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

    /** The kind, which decides the HTTP method and the concurrency limit. */
    Kind kind();

    /** Whether unknown fields are ignored and scalars are coerced. Set only where a release has accepted such requests. */
    boolean lenient() default false;

    /** How a request is executed. Each kind has its own concurrency limit, so that none can starve the others. */
    enum Kind {
        /** Changes nothing, and may be sent with HTTP GET. */
        QUERY,
        /** Changes something, reveals keys or may take long, and requires HTTP POST. */
        COMMAND,
        /** Sends replies for as long as the client stays connected, and requires HTTP POST. */
        STREAM
    }
}
