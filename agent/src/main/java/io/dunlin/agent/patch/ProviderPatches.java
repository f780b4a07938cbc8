package io.dunlin.agent.patch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.security.AlgorithmParameters;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/**
 * Gives the node the JDK's own implementations of public-key services. The JDK's TLS and elliptic curves look these up
 * internally, and fail if the application has put a provider such as Conscrypt first.
 */
final class ProviderPatches implements PatchGroup {
    private interface Factory {
        Object create(String algorithm, Provider provider) throws NoSuchAlgorithmException;
    }

    private final Map<Patch, Hook> hooks = new HashMap<>();

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        add(AlgorithmParameters.class, AlgorithmParameters::getInstance);
        add(KeyAgreement.class, KeyAgreement::getInstance);
        add(KeyFactory.class, KeyFactory::getInstance);
        add(KeyPairGenerator.class, KeyPairGenerator::getInstance);
        return List.copyOf(hooks.keySet());
    }

    @Override
    public Map<Patch, Hook> earlyHooks() {
        return hooks;
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        return Map.of();
    }

    private void add(Class<?> service, Factory factory) {
        hooks.put(
                Patch.before("static " + service.getName() + ".getInstance(Ljava/lang/String;)"
                        + service.descriptorString()),
                values -> Caller.isAgent() ? fromJdk(service.getSimpleName(), (String) values[0], factory) : null);
    }

    /** Returns null if the JDK's providers lack the algorithm or have been removed, so that the usual search follows. */
    private static @Nullable Object fromJdk(String service, String algorithm, Factory factory) {
        for (String name : List.of("SunEC", "SunJCE", "SunRsaSign")) {
            Provider own = Security.getProvider(name);
            if (own != null && own.getService(service, algorithm) != null) {
                try {
                    return factory.create(algorithm, own);
                } catch (NoSuchAlgorithmException e) {
                    Console.log(Console.Level.DEBUG, name + " cannot provide " + algorithm, e);
                }
            }
        }
        return null;
    }
}
