package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.Instrumentation;
import java.security.Provider;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads a second copy of the running JDK's TLS implementation for the node (docs/adr/0079). That implementation reads
 * properties such as {@code jdk.tls.disabledAlgorithms} once, and the node may use TLS before {@code main} has set them.
 */
public final class IsolatedTls extends ClassLoader implements Supplier<Provider> {
    private static final String PACKAGE = "sun.security.ssl";

    /** This enum occurs in the signatures of another package, so it must not be copied. */
    private static final String SHARED = PACKAGE + ".SSLScope";

    private static final Module JAVA_BASE = Object.class.getModule();

    private final Instrumentation instrumentation;
    private @Nullable Provider provider;

    public IsolatedTls(Instrumentation instrumentation) {
        super("dunlin-tls", IsolatedTls.class.getClassLoader());
        this.instrumentation = instrumentation;
    }

    /** Returns the copy's provider, which is loaded on first use and is never registered. */
    @Override
    public synchronized Provider get() {
        if (provider == null) {
            Map<String, Set<Module>> exports = new HashMap<>();
            for (String name : JAVA_BASE.getPackages()) {
                exports.put(name, Set.of(getUnnamedModule()));
            }
            instrumentation.redefineModule(JAVA_BASE, Set.of(), exports, Map.of(), Set.of(), Map.of());
            try {
                provider = (Provider)
                        loadClass(PACKAGE + ".SunJSSE").getConstructor().newInstance();
            } catch (ReflectiveOperationException e) {
                throw new UnsupportedJdkException("its TLS provider cannot be loaded (" + e + ")", e);
            }
        }
        return provider;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGE + ".") || name.equals(SHARED)) {
            return getParent().loadClass(name);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream in = JAVA_BASE.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
