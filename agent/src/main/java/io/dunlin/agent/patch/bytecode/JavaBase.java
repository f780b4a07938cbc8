package io.dunlin.agent.patch.bytecode;

import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Access to the internals of {@code java.base}. Packages are opened only to the agent's own module, so
 * the application gains no access. Each method throws {@link UnsupportedJdkException} if the JDK lacks what
 * it is asked for.
 */
public final class JavaBase {
    private final Instrumentation instrumentation;

    public JavaBase(Instrumentation instrumentation) {
        this.instrumentation = instrumentation;
    }

    /** Loads a class without initializing it, and opens its package to the agent. */
    public Class<?> type(String name) {
        Class<?> type = load(name);
        open(type);
        return type;
    }

    /** Returns a declared field, made accessible. */
    public Field field(Class<?> owner, String name, Class<?> type) {
        open(owner);
        String missing = "field " + type.getTypeName() + " " + owner.getName() + "." + name + " is missing";
        try {
            Field field = owner.getDeclaredField(name);
            if (field.getType() != type) {
                throw new UnsupportedJdkException(missing, null);
            }
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new UnsupportedJdkException(missing, e);
        }
    }

    /** Returns a declared method, made accessible. */
    public Method method(Class<?> owner, String name, Class<?>... parameters) {
        open(owner);
        try {
            Method method = owner.getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException e) {
            throw new UnsupportedJdkException("method " + e.getMessage() + " is missing", e);
        }
    }

    /** Returns a declared constructor, made accessible. */
    public <T> Constructor<T> constructor(Class<T> owner, Class<?>... parameters) {
        open(owner);
        try {
            Constructor<T> constructor = owner.getDeclaredConstructor(parameters);
            constructor.setAccessible(true);
            return constructor;
        } catch (NoSuchMethodException e) {
            throw new UnsupportedJdkException(
                    "the constructor of " + owner.getName() + " with " + Arrays.toString(parameters) + " is missing",
                    e);
        }
    }

    /** Returns a lookup with private access to the class. */
    public MethodHandles.Lookup lookupIn(Class<?> type) {
        open(type);
        try {
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup());
        } catch (IllegalAccessException e) {
            throw new UnsupportedJdkException("class " + type.getName() + " cannot be accessed", e);
        }
    }

    /** Defines a class in the package of {@code neighbor}. The class can refer only to types of {@code java.base}. */
    public Class<?> define(Class<?> neighbor, byte[] classFile) {
        try {
            return lookupIn(neighbor).defineClass(classFile);
        } catch (IllegalAccessException | LinkageError e) {
            throw new UnsupportedJdkException(
                    "a class cannot be defined in package " + neighbor.getPackageName() + " (" + e + ")", e);
        }
    }

    /** Patches methods and connects their hooks at once. {@link Patcher#apply} has the rules for the name. */
    public void patch(String name, Map<Patch, Hook> hooks) {
        Patcher.apply(instrumentation, this, name, List.copyOf(hooks.keySet())).connect(hooks);
    }

    static Class<?> load(String name) {
        try {
            return Class.forName(name, false, null);
        } catch (ClassNotFoundException e) {
            throw new UnsupportedJdkException("class " + name + " is missing", e);
        }
    }

    private void open(Class<?> type) {
        Module agent = JavaBase.class.getModule();
        if (!type.getModule().isOpen(type.getPackageName(), agent)) {
            Map<String, Set<Module>> opens = Map.of(type.getPackageName(), Set.of(agent));
            instrumentation.redefineModule(type.getModule(), Set.of(), Map.of(), opens, Set.of(), Map.of());
        }
    }
}
