package io.dunlin.agent.launch;

import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.common.host.DirectBuffers;
import io.dunlin.common.host.JdkModule;
import java.lang.instrument.Instrumentation;
import java.lang.module.FindException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The JDK's internal operations that the launcher needs. None of them gives the application additional access. */
final class JvmAccess {
    private static final Module AGENT = JvmAccess.class.getModule();

    /** The JDK runs its system shutdown hooks in the order of their slots. It uses the slots below this one itself. */
    private static final int FIRST_FREE_SLOT = 3;

    private static final int APPLICATION_SLOT = 1;
    private static final int LAST_SLOT = 9;

    private final Instrumentation instrumentation;
    private final JavaBase javaBase;

    JvmAccess(Instrumentation instrumentation) {
        this.instrumentation = instrumentation;
        this.javaBase = new JavaBase(instrumentation);
    }

    /** Lets the agent's module make system calls without a warning, as {@code --enable-native-access} would. */
    void enableNativeAccess() {
        enableNativeAccess(AGENT);
    }

    private void enableNativeAccess(Module module) {
        call(javaBase.method(Module.class, "implAddEnableNativeAccess"), module);
    }

    /**
     * Loads the JDK modules that the node needs. A JVM that is started with {@code -m} has only those that the
     * application requires.
     *
     * @throws JdkModule.MissingException if the runtime image lacks one
     */
    void loadRequiredModules() {
        var _ = loadModule("jdk.net");
        JdkModule.NET.require("the agent");
    }

    /** Makes a module of the runtime image available to the agent. Returns false if the image does not have it. */
    boolean loadModule(String name) {
        if (ModuleLayer.boot().findModule(name).isPresent()) {
            return true;
        }
        Method load = javaBase.method(javaBase.type("jdk.internal.module.Modules"), "loadModule", String.class);
        try {
            var loaded = (Module) call(load, null, name);
            // The JDK grants native access to its own modules only if they are resolved at startup.
            loaded.getLayer().modules().forEach(this::enableNativeAccess);
            instrumentation.redefineModule(AGENT, loaded.getLayer().modules(), Map.of(), Map.of(), Set.of(), Map.of());
            return true;
        } catch (FindException _) {
            return false;
        }
    }

    /** Takes the data path's buffers out of the application's limit for direct memory. */
    void exemptBuffersFromLimit() {
        DirectBuffers.useAllocator(new UnreservedBuffers(javaBase));
    }

    /** Runs the action when the JVM exits, before the application's shutdown hooks start. No earlier slot is free. */
    void runBeforeShutdownHooks(Runnable action) {
        Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // The JDK fills the slot on first use.
        Runnable[] slots;
        try {
            slots = (Runnable[]) javaBase.field(javaBase.type("java.lang.Shutdown"), "hooks", Runnable[].class)
                    .get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the JDK's shutdown hooks are not accessible", e);
        }
        Runnable application = Objects.requireNonNull(slots[APPLICATION_SLOT]);
        slots[APPLICATION_SLOT] = () -> {
            try {
                action.run();
            } finally {
                application.run();
            }
        };
    }

    /** Runs the action when the JVM exits, after all of the application's shutdown hooks have finished. */
    void runAfterShutdownHooks(Runnable action) {
        Method add =
                javaBase.method(javaBase.type("java.lang.Shutdown"), "add", int.class, boolean.class, Runnable.class);
        for (int slot = LAST_SLOT; ; slot--) {
            try {
                call(add, null, slot, false, action);
                return;
            } catch (InternalError takenByAnotherAgent) {
                if (slot == FIRST_FREE_SLOT) {
                    throw takenByAnotherAgent;
                }
            }
        }
    }

    static Object call(Method method, @Nullable Object receiver, Object... arguments) {
        try {
            return method.invoke(receiver, arguments);
        } catch (InvocationTargetException e) {
            switch (e.getCause()) {
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException(method + " failed", e);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(method + " is not accessible", e);
        }
    }
}
