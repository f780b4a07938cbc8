package io.dunlin.ipsec.aead;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the JVM's providers")
class ConfiguredProviderTest {
    private static final String FIPS = "Example-FIPS";
    private static final String OTHER = "Example";

    /** Offers the JDK's AES-GCM under another provider's name. */
    private static final class Renamed extends Provider {
        private static final long serialVersionUID = 1;

        Renamed(String name) {
            super(name, "1", "a test's provider");
            Service original = Security.getProvider("SunJCE").getService("Cipher", "AES/GCM/NoPadding");
            putService(new Service(this, "Cipher", "AES/GCM/NoPadding", original.getClassName(), List.of(), Map.of()) {
                @Override
                public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                    return original.newInstance(parameter);
                }
            });
        }
    }

    @AfterEach
    void removeProviders() {
        Security.removeProvider(FIPS);
        Security.removeProvider(OTHER);
    }

    @Test
    void theJvmsFipsProviderIsPreferredToFasterEngines() {
        Security.insertProviderAt(new Renamed(FIPS), 1);

        AeadEngines engines = AeadEngines.find(System::nanoTime);

        assertThat(AeadEngines.loadBest()).isInstanceOf(JdkCipher.class);
        assertThat(engines.fastest()).isInstanceOf(JdkCipher.class);
        assertThat(engines.tested().getFirst().engine()).isInstanceOf(JdkCipher.class);
    }

    @Test
    void anOrdinaryOrUnusedProviderChangesNothing() {
        String best = AeadEngines.loadBest().name();

        Security.insertProviderAt(new Renamed(OTHER), 1);
        Security.addProvider(new Renamed(FIPS));

        assertThat(AeadEngines.loadBest().name()).isEqualTo(best);
    }
}
