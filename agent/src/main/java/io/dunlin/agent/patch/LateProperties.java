package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Applies related properties that the application sets after the JDK has read them. The caller serializes the calls. */
interface LateProperties {
    /** Applies a new value. Returns false if that value cannot take effect. */
    boolean apply(String name, String value) throws ReflectiveOperationException, IOException;

    /** Calls a method of the JDK for a {@link Hook}, which throws what that method throws. */
    static Object invoke(Method method, @Nullable Object receiver, Object... arguments) throws IOException {
        try {
            return method.invoke(receiver, arguments);
        } catch (InvocationTargetException | IllegalAccessException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException(method + " failed", e);
            }
        }
    }
}
