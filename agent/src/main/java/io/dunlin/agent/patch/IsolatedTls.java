package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.ClassFiles;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Loads a second copy of the running JDK's TLS implementation for the node (docs/adr/0079). That implementation reads
 * properties such as {@code jdk.tls.disabledAlgorithms} once, and the node may use TLS before {@code main} has set them.
 *
 * <p>The copy differs in one respect: for key exchanges it prefers the JDK's providers to the application's.
 */
public final class IsolatedTls extends ClassLoader implements Supplier<Provider> {
    private static final String PACKAGE = "sun.security.ssl";

    /** This enum occurs in the signatures of another package, so it must not be copied. */
    private static final String SHARED = PACKAGE + ".SSLScope";

    private static final Module JAVA_BASE = Object.class.getModule();
    private static final Set<String> KEY_SERVICES = Set.of(
            "java/security/AlgorithmParameters",
            "java/security/KeyFactory",
            "java/security/KeyPairGenerator",
            "javax/crypto/KeyAgreement");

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
            byte[] bytes = withOwnProviders(in.readAllBytes());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Returns the provider that the copy passes to {@code getInstance} of a service. */
    public static Provider providerOf(String algorithm, String service) throws NoSuchAlgorithmException {
        for (String name : List.of("SunEC", "SunJCE", "SunRsaSign", "SUN")) {
            Provider own = Security.getProvider(name);
            if (own != null && own.getService(service, algorithm) != null) {
                return own;
            }
        }
        Provider[] others = Security.getProviders(service + "." + algorithm);
        if (others == null) {
            throw new NoSuchAlgorithmException(algorithm + " " + service + " not available");
        }
        return others[0];
    }

    private static byte[] withOwnProviders(byte[] classFile) {
        String constants = new String(classFile, StandardCharsets.ISO_8859_1);
        if (KEY_SERVICES.stream().noneMatch(constants::contains)) {
            return classFile; // Rewriting every class would slow down the start.
        }
        return new ClassFiles.Rewriter() {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                return new ProviderArgument(super.visitMethod(access, name, type, signature, thrown));
            }
        }.rewrite(classFile);
    }

    /** Turns {@code getInstance(algorithm)} into {@code getInstance(algorithm, providerOf(algorithm, service))}. */
    private static final class ProviderArgument extends MethodVisitor {
        ProviderArgument(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            super.visitMaxs(maxStack + 2, maxLocals);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            if (!KEY_SERVICES.contains(owner)
                    || !name.equals("getInstance")
                    || !type.startsWith("(Ljava/lang/String;)")) {
                super.visitMethodInsn(opcode, owner, name, type, isInterface);
                return;
            }
            super.visitInsn(Opcodes.DUP);
            super.visitLdcInsn(owner.substring(owner.lastIndexOf('/') + 1));
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC,
                    IsolatedTls.class.getName().replace('.', '/'),
                    "providerOf",
                    "(Ljava/lang/String;Ljava/lang/String;)Ljava/security/Provider;",
                    false);
            super.visitMethodInsn(opcode, owner, name, type.replace(")", "Ljava/security/Provider;)"), false);
        }
    }
}
