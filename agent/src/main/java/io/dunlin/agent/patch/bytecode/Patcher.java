package io.dunlin.agent.patch.bytecode;

import io.dunlin.agent.log.Console;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies patches to the classes of {@code java.base} in the running JVM.
 *
 * <ol>
 *   <li>A {@link HookClass} is defined in a package that {@code java.base} does not export to applications.
 *   <li>A transformer is registered. It stays registered, because the JVM starts again from the original class file
 *       whenever another agent or a debugger retransforms a class.
 *   <li>Each target class is loaded, or retransformed if it was loaded already.
 *   <li>The JVM discards a transformer's exceptions, so the transformer records its outcomes, and they are checked.
 *   <li>Later, {@link #connect} gives each patch its hook. Until then, the patched methods behave as before.
 * </ol>
 */
public final class Patcher {
    private static final String HOOK_PACKAGE = "sun.nio.ch";

    private final List<Patch> patches;
    private final HookClass hookClass;
    private final Map<Patch, Hook> hooks = new HashMap<>();

    private Patcher(List<Patch> patches, HookClass hookClass) {
        this.patches = patches;
        this.hookClass = hookClass;
    }

    /**
     * Applies the patches.
     *
     * @param name the simple name of the hook class, which begins with {@code Dunlin} and can be used once in a JVM
     * @throws UnsupportedJdkException unless every patch was applied
     */
    public static Patcher apply(Instrumentation instrumentation, JavaBase javaBase, String name, List<Patch> patches) {
        String hooks = HOOK_PACKAGE.replace('.', '/') + "/" + name;
        HookClass hookClass = HookClass.define(javaBase, JavaBase.load(HOOK_PACKAGE + ".Net"), hooks);
        transform(instrumentation, List.copyOf(patches), hooks);
        return new Patcher(List.copyOf(patches), hookClass);
    }

    /** Returns whether this is a class whose frame lies between a patched method and its hook. */
    public static boolean isHookClass(Class<?> type) {
        return type.getName().startsWith(HOOK_PACKAGE + ".Dunlin");
    }

    /** Makes the patched methods call these hooks, in addition to those connected earlier. Not thread-safe. */
    public void connect(Map<Patch, Hook> more) {
        hooks.putAll(more);
        List<Hook> ordered = new ArrayList<>();
        for (Patch patch : patches) {
            ordered.add(hooks.getOrDefault(patch, values -> null));
        }
        hookClass.connect(ordered);
    }

    /** Checks that every patch has a hook. */
    public void requireConnected() {
        for (Patch patch : patches) {
            if (!hooks.containsKey(patch)) {
                throw new IllegalStateException("no hook for the patch of " + patch.method());
            }
        }
    }

    static void transform(Instrumentation instrumentation, List<Patch> patches, String hookClass) {
        Transformer transformer = new Transformer(patches, hookClass);
        instrumentation.addTransformer(transformer, true);
        List<Class<?>> loadedEarlier = new ArrayList<>();
        for (String target : transformer.targets) {
            Class<?> type = JavaBase.load(target.replace('/', '.'));
            if (!transformer.patched.contains(target)) {
                loadedEarlier.add(type);
            }
        }
        try {
            if (!loadedEarlier.isEmpty()) {
                instrumentation.retransformClasses(loadedEarlier.toArray(new Class<?>[0]));
            }
        } catch (UnmodifiableClassException | UnsupportedOperationException | LinkageError | InternalError e) {
            transformer.throwFailure();
            throw new UnsupportedJdkException("the JVM refused to change " + loadedEarlier + " (" + e + ")", e);
        }
        transformer.verify();
    }

    private static final class Transformer implements ClassFileTransformer {
        private final List<Patch> patches;
        private final String hookClass;

        /** The classes of the patched methods and their stated callers, in the JVM's internal form, with slashes. */
        private final Set<String> targets = new HashSet<>();

        private final Set<String> patched = ConcurrentHashMap.newKeySet();
        private volatile @Nullable UnsupportedJdkException failure;
        private volatile boolean verified;

        Transformer(List<Patch> patches, String hookClass) {
            this.hookClass = hookClass;
            this.patches = patches;
            for (Patch patch : patches) {
                targets.add(patch.className().replace('.', '/'));
                for (String caller : patch.callers()) {
                    targets.add(Patch.classOf(caller).replace('.', '/'));
                }
            }
        }

        @Override
        public byte @Nullable [] transform(
                Module module,
                @Nullable ClassLoader loader,
                @Nullable String name,
                @Nullable Class<?> redefined,
                @Nullable ProtectionDomain domain,
                byte[] classFile) {
            if (loader != null || name == null || !targets.contains(name)) {
                return null;
            }
            String className = name.replace('/', '.');
            try {
                byte[] result = ClassPatch.apply(classFile, patches, hookClass);
                patched.add(name);
                return result;
            } catch (RuntimeException | LinkageError e) {
                fail(className, new UnsupportedJdkException(ClassPatch.describe(className, e), e));
            }
            return null;
        }

        private void fail(String className, UnsupportedJdkException e) {
            failure = e;
            if (verified) {
                Console.warn("another agent or a debugger has changed " + className
                        + " so that it cannot be patched again, and it will bypass the overlay: " + e.getCause());
            }
        }

        void throwFailure() {
            UnsupportedJdkException failed = failure;
            if (failed != null) {
                throw failed;
            }
        }

        void verify() {
            throwFailure();
            for (String target : targets) {
                if (!patched.contains(target)) {
                    throw new UnsupportedJdkException(
                            "the JVM did not let the agent change class " + target.replace('/', '.'), null);
                }
            }
            verified = true;
        }
    }
}
