package io.dunlin.classfiles;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

class DontInlineTaskTest {
    static final class Stage {
        private Stage() {}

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
        Path file = Fixtures.copy(Stage.class, directory, Java17Task.SUFFIX);
        var lines = List.of("-Xmx1g", "-XX:CompileCommand=dontinline," + Stage.class.getName() + "::send*");
        var task = new DontInlineTask();
        task.setDirectory(directory.toFile());
        task.setOptions(Files.write(directory.resolve("jvm.options"), lines).toFile());
        task.execute();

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
}
