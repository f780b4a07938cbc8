package io.dunlin.agent.patch.bytecode;

import org.jspecify.annotations.Nullable;

/** Thrown if the running JDK differs from those that the agent knows. The message is meant for the user. */
public final class UnsupportedJdkException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception for a problem such as "method a.B.c() is missing". */
    public UnsupportedJdkException(String problem, @Nullable Throwable cause) {
        super(
                "the agent does not support JDK " + Runtime.version() + " (" + System.getProperty("java.vendor") + "): "
                        + problem + "; use JDK 25 or 26, or a newer version of the agent",
                cause);
    }
}
