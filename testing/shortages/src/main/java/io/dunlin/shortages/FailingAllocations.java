package io.dunlin.shortages;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs each test in an {@link InstrumentingLoader}, so that it can use a {@link HeapShortage}. The test runs on a copy of its
 * class, so it has no parameters, and lifecycle methods do not affect it.
 */
public final class FailingAllocations implements InvocationInterceptor {
    private final ClassLoader loader = new InstrumentingLoader();

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> test, ExtensionContext context)
            throws Throwable {
        invocation.skip();
        Class<?> copy = loader.loadClass(test.getTargetClass().getName());
        Constructor<?> constructor = copy.getDeclaredConstructor();
        Method method = copy.getDeclaredMethod(test.getExecutable().getName());
        constructor.setAccessible(true);
        method.setAccessible(true);
        try {
            method.invoke(constructor.newInstance());
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
