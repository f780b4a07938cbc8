package io.dunlin.ipsec.aead;

import java.util.List;

/** All engines that are available on this machine. {@link AeadTest} checks the reporting of missing engines. */
final class Engines {
    private static final List<AeadEngine> ALL = AeadEngines.find(System::nanoTime).tested().stream()
            .map(AeadEngines.Tested::engine)
            .toList();

    private Engines() {}

    static List<AeadEngine> all() {
        return ALL;
    }
}
