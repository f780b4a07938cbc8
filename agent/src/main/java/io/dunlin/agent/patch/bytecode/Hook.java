package io.dunlin.agent.patch.bytecode;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The code that a patched method calls. It runs on the caller's thread, so it must be thread-safe. */
@FunctionalInterface
public interface Hook {
    /**
     * Decides on one call.
     *
     * @param values the receiver unless the method is static, then the method's parameters, then the result if the patch
     *     follows one. Primitives are boxed, and an element is null if that value is.
     * @return the result to use, or null to let the method continue unchanged
     * @throws IOException which the patched method throws as it is, so it should declare it
     */
    @Nullable
    Object call(Object[] values) throws IOException;
}
