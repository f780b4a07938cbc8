package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.security.Provider;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Applies {@code java.security.egd} and {@code securerandom.source} to the application's seeds and default generator. */
final class SeedSource implements LateProperties {
    static final String SYSTEM_PROPERTY = "java.security.egd";
    static final String SECURITY_PROPERTY = "securerandom.source";

    private static final String PACKAGE = "sun.security.provider.";
    private static final Patch SEED = Patch.before("static " + PACKAGE + "SeedGenerator.generateSeed([B)V");
    private static final Patch NATIVE_SEED = Patch.before(PACKAGE + "NativePRNG.engineGenerateSeed(I)[B");

    // The JDK takes the default algorithm of the provider named SUN from a constant, but asks any other provider for
    // its own.
    private static final String CHOOSE = "java.security.SecureRandom.getDefaultPRNG(Z[B)V";
    private static final Patch PROVIDER_NAME = Patch.afterCall(CHOOSE, "java.security.Provider.getName");
    private static final Patch DEFAULT_SERVICE =
            Patch.afterCall(CHOOSE, "java.security.Provider.getDefaultSecureRandomService");

    private final Constructor<?> open;
    private final Method read;
    private volatile @Nullable Object generator;
    private volatile String algorithm = "NativePRNG";

    SeedSource(JavaBase javaBase) {
        Class<?> type = javaBase.type(PACKAGE + "SeedGenerator$URLSeedGenerator");
        open = javaBase.constructor(type, String.class);
        read = javaBase.method(type, "getSeedBytes", byte[].class);
        javaBase.patch(
                "DunlinSeedHooks",
                Map.of(
                        SEED, values -> applies() ? fill((byte[]) values[0]) : null,
                        NATIVE_SEED, values -> applies() ? fill(new byte[(int) values[1]]) : null,
                        PROVIDER_NAME, _ -> applies() ? "" : null,
                        DEFAULT_SERVICE,
                                values -> values[3] instanceof Provider.Service service
                                                && service.getProvider()
                                                        .getName()
                                                        .equals("SUN")
                                        ? service.getProvider().getService(service.getType(), algorithm)
                                        : null));
    }

    @Override
    public boolean apply(String name, String value) throws ReflectiveOperationException {
        // As in the JDK, the system property overrides the security property.
        if (name.equals(SYSTEM_PROPERTY)
                || System.getProperty(SYSTEM_PROPERTY, "").isEmpty()) {
            generator = open.newInstance(value);
            algorithm = value.equals("file:/dev/random") || value.equals("file:/dev/urandom") ? "NativePRNG" : "DRBG";
        }
        return true;
    }

    private boolean applies() {
        return generator != null && !Caller.isNode();
    }

    private byte[] fill(byte[] seed) throws IOException {
        LateProperties.invoke(read, generator, (Object) seed);
        return seed;
    }
}
