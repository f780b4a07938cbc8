package io.dunlin.classfiles;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

class DontInlineTaskTest {
    static final class Stage {
        private Stage() {}

        public static void main(String[] arguments) {
            for (int i = 0; i < 100_000; i++) {
                run(i);
            }
        }

        static int run(int packets) {
            return send(packets) + resend(packets);
        }

        static int send(int packets) {
            sendNothing();
            return packets > 0 ? resend(packets) : 0;
        }

        static void sendNothing() {}

        static int resend(int packets) {
            return 2 * packets;
        }
    }

    @Test
    void onlyTheSelectedMethodsGrowAndTheyStillRun(@TempDir Path directory) throws Exception {
        Path file = pad(directory);

        var type = new ClassNode();
        new ClassReader(Files.readAllBytes(file)).accept(type, 0);
        assertThat(type.methods)
                .filteredOn(method -> method.instructions.size() > DontInlineTask.LARGEST_INLINED)
                .extracting(method -> method.name)
                .containsExactly("send", "sendNothing");
        Class<?> padded = MethodHandles.lookup()
                .defineHiddenClass(Files.readAllBytes(file), true)
                .lookupClass();
        assertThat(padded.getDeclaredMethod("send", int.class).invoke(null, 21)).isEqualTo(42);
    }

    @Test
    @Timeout(60)
    void hotSpotInlinesOnlyTheOtherMethods(@TempDir Path directory) throws Exception {
        Path file = pad(directory);
        Files.move(file, file.resolveSibling("DontInlineTaskTest$Stage.class"));

        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xbatch",
                        "-XX:-TieredCompilation",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:CompileCommand=PrintInlining," + Stage.class.getName() + "::run",
                        "-cp",
                        directory.toString(),
                        Stage.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .containsPattern("Stage::send .*hot method too big")
                .containsPattern("Stage::resend .*inline \\(hot\\)");
        assertThat(jvm.waitFor()).isZero();
    }

    private static Path pad(Path directory) throws IOException {
        Path file = Fixtures.copy(Stage.class, directory, AgentLayout.SUFFIX);
        var lines = List.of("-Xmx1g", "-XX:CompileCommand=dontinline," + Stage.class.getName() + "::send*");
        var task = new DontInlineTask();
        task.setDirectory(directory.toFile());
        task.setOptions(Files.write(directory.resolve("jvm.options"), lines).toFile());
        task.execute();
        return file;
    }
}
