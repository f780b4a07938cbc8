package io.dunlin.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The benchmarks of the commit that last changed {@code benchmarks/baseline.txt} (docs/adr/0082). */
final class Baseline {
    private static final int NO_HISTORY = 3;

    private Baseline() {}

    /**
     * Builds the baseline, unless it is cached.
     *
     * @return its jar, or empty if this jar is not in a checkout with Git history, which has then been reported
     */
    static Optional<Path> build() throws IOException, InterruptedException {
        URL ownJar = Baseline.class.getProtectionDomain().getCodeSource().getLocation();
        Path script = Path.of(URI.create(ownJar.toString())).resolveSibling("../build-baseline");
        if (!Files.exists(script)) {
            Suite.report("the baseline is built from a checkout, but there is no " + script.normalize());
            return Optional.empty();
        }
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
