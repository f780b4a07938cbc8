package io.dunlin.agent.patch.netty;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.patch.bytecode.ClassPatch;
import io.dunlin.agent.patch.bytecode.HookClass;
import io.dunlin.agent.patch.bytecode.JavaBase;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Patches each copy of Netty as the application loads it. Classes are recognized by the end of their names, so shaded
 * copies are included. A class that cannot be patched is left as it is, with a warning.
 */
public final class NettyPatches {
    /** This class is in {@code java.net}, because every module and every class loader, even in OSGi, can reach that. */
    private static final String HOOK_CLASS = "java/net/DunlinNettyHooks";

    private static final String TRANSPORT_HOOK_CLASS = "java/net/DunlinTransportHooks";

    private final HookClass hookClass;

    /** Lets a program use a native transport if it insists, while those that ask first are sent to NIO. Thread-safe. */
    public interface NativeUse {
        /** Returns whether the transports should claim to be unavailable. */
        boolean isDiscouraged();

        /** Notes that the program uses a native transport. */
        void onUse();
    }

    private NettyPatches(HookClass hookClass) {
        this.hookClass = hookClass;
    }

    /** Starts to watch for Netty's classes. Can be called once in a JVM. Without a {@link NativeUse}, native transports fail. */
    public static NettyPatches install(
            Instrumentation instrumentation, JavaBase javaBase, @Nullable NativeUse nativeUse) {
        if (nativeUse != null) {
            HookClass.define(javaBase, InetAddress.class, TRANSPORT_HOOK_CLASS)
                    .connect(NativeTransport.hooks(nativeUse));
        }
        HookClass hookClass = HookClass.define(javaBase, InetAddress.class, HOOK_CLASS);
        Transformer transformer = new Transformer(Console::warn, nativeUse != null);
        // This also loads the classes that the transformer needs for every class, which it could not do safely itself.
        for (Class<?> loaded : instrumentation.getAllLoadedClasses()) {
            if (isTarget(loaded.getClassLoader(), loaded.getName().replace('.', '/'))) {
                Console.warn(loaded.getName() + " was loaded before the agent started, and will bypass the overlay:"
                        + " put this agent first on the command line");
            }
        }
        instrumentation.addTransformer(transformer, true);
        return new NettyPatches(hookClass);
    }

    /**
     * Makes Netty's DNS clients answer for overlay names.
     *
     * @param names returns the addresses of an overlay name, which may be none, and is empty for any other name
     * @param unknownHost creates the exception for a name and a problem
     */
    public void activate(
            Function<String, Optional<List<InetAddress>>> names,
            BiFunction<String, String, UnknownHostException> unknownHost) {
        hookClass.connect(new DnsClient(names, unknownHost).hooks());
    }

    private static boolean isTarget(@Nullable ClassLoader loader, String name) {
        return (NativeTransport.matches(name) || DnsClient.matches(name))
                && !NettyPatches.class.getClassLoader().equals(loader);
    }

    static final class Transformer implements ClassFileTransformer {
        private final Consumer<String> warnings;

        private final boolean allowsNative;

        Transformer(Consumer<String> warnings, boolean allowsNative) {
            this.allowsNative = allowsNative;
            this.warnings = warnings;
        }

        @Override
        public byte @Nullable [] transform(
                @Nullable ClassLoader loader,
                @Nullable String name,
                @Nullable Class<?> redefined,
                @Nullable ProtectionDomain domain,
                byte[] classFile) {
            if (name == null || !isTarget(loader, name)) {
                return null;
            }
            boolean isTransport = NativeTransport.matches(name);
            try {
                if (!isTransport) {
                    return DnsClient.patch(classFile, HOOK_CLASS);
                }
                return allowsNative
                        ? NativeTransport.discourage(classFile, TRANSPORT_HOOK_CLASS)
                        : NativeTransport.patch(classFile);
            } catch (RuntimeException | LinkageError e) {
                warnings.accept(
                        ClassPatch.describe(name.replace('/', '.'), e)
                                + (isTransport
                                        ? "; this transport cannot reach the overlay, so configure the program to use NIO"
                                        : "; this DNS client cannot resolve overlay names, so configure the program to use the JDK's resolver"));
                return null;
            }
        }
    }
}
