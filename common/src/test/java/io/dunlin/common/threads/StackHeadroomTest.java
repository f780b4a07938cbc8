package io.dunlin.common.threads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class StackHeadroomTest {
    @ParameterizedTest
    @ValueSource(strings = {"-Xint", "-XX:TieredStopAtLevel=1", "-XX:-TieredCompilation"})
    void theCheckFailsLongBeforeTheStackIsFullWithEveryCompiler(String mode) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        mode,
                        "-Xbatch",
                        "-cp",
                        System.getProperty("java.class.path")
                                + File.pathSeparator
                                + System.getProperty("jdk.module.path", ""),
                        Descent.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Fails unless a small frame fits 150 more times where the check first fails. */
    public static final class Descent {
        private Descent() {}

        public static void main(String[] arguments) throws Exception {
            for (int i = 0; i < 50_000; i++) {
                StackHeadroom.require();
            }
            var descent = new FutureTask<>(() -> {
                StackHeadroom.require();
                return descend();
            });
            new Thread(null, descent, "the smallest stack", 1).start();
            System.out.println(descent.get());
        }

        private static int descend() {
            return StackHeadroom.isAvailable() ? 1 + descend() : use(150);
        }

        private static int use(int frames) {
            return frames == 0 ? 0 : use(frames - 1);
        }
    }
}
