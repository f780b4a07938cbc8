package io.dunlin.compatibility.vectors;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Calls code that is not public, so that one test can cover the derivations of all modules. */
final class Internals {
    private Internals() {}

    static Object construct(String type, Object... arguments) throws ReflectiveOperationException {
        Constructor<?> constructor = find(Class.forName(type).getDeclaredConstructors(), type, arguments.length);
        return constructor.newInstance(arguments);
    }

    /** Calls a method of an object, or a static method if the target is a class. Returns the target if it is void. */
    static Object call(Object target, String name, @Nullable Object... arguments) throws ReflectiveOperationException {
        Class<?> type = target instanceof Class<?> named ? named : target.getClass();
        Method method = find(type.getDeclaredMethods(), name, arguments.length);
        Object result = method.invoke(target, arguments);
        return method.getReturnType() == void.class ? target : Objects.requireNonNull(result, name);
    }

    private static <T extends Executable> T find(T[] candidates, String name, int parameters)
            throws NoSuchMethodException {
        T found = Arrays.stream(candidates)
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == parameters)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(name + " with " + parameters + " parameters"));
        found.setAccessible(true);
        return found;
    }
}
