package io.dunlin.ipsec.aead;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Compares the vector extensions that ipsec-mb finds in the processor with those that Linux has enabled. They differ after
 * {@code noxsave} or {@code gather_data_sampling=force}, for example, and a disabled instruction kills the JVM with SIGILL.
 */
final class VectorSupport {
    static final Path CPUINFO = Path.of("/proc/cpuinfo");

    /** An extension's name in {@code /proc/cpuinfo}, and its {@code IMB_FEATURE_*} flag in intel-ipsec-mb.h. */
    private record Extension(String name, long feature) {}

    private static final List<Extension> EXTENSIONS =
            List.of(new Extension("avx", 1L << 5), new Extension("avx2", 1L << 6), new Extension("avx512f", 1L << 7));

    private VectorSupport() {}

    /**
     * Returns why the library must not run, or empty if it may.
     *
     * @param features the result of {@code imb_get_feature_flags}
     */
    static Optional<String> obstacle(long features, Path cpuinfo) {
        List<String> enabled;
        try {
            enabled = flags(cpuinfo);
        } catch (IOException e) {
            return Optional.of("cannot tell whether the operating system has enabled AVX: " + e);
        }
        for (Extension extension : EXTENSIONS) {
            if ((features & extension.feature()) != 0 && !enabled.contains(extension.name())) {
                return Optional.of(
                        "the processor has " + extension.name() + ", but the operating system has disabled it");
            }
        }
        return Optional.empty();
    }

    private static List<String> flags(Path cpuinfo) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(cpuinfo, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("flags")) {
                    return List.of(line.split(" ", -1));
                }
            }
        }
        throw new IOException(cpuinfo + " lists no flags");
    }
}
