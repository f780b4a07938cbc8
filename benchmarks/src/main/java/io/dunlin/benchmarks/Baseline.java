package io.dunlin.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.Optional;

/** The benchmarks of the commit that last changed {@code benchmarks/baseline.txt} (docs/adr/0082). */
final class Baseline {
    private static final int NO_HISTORY = 3;

    private Baseline() {}

    /**
     * Builds the baseline, unless it is cached.
     *
     * @return its jar, or empty if this checkout has no Git history, which the script then explains
     */
    static Optional<Path> build() throws IOException, InterruptedException {
        URL ownJar = Baseline.class.getProtectionDomain().getCodeSource().getLocation();
        Path script = Path.of(URI.create(ownJar.toString())).resolveSibling("../build-baseline");
        Process process = new ProcessBuilder(script.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        return switch (process.waitFor()) {
            case 0 -> Optional.of(Path.of(printed));
            case NO_HISTORY -> Optional.empty();
            default -> throw new IOException("cannot build the baseline: see the error above");
        };
    }
}
