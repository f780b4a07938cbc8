package io.dunlin.classfiles;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LowerTaskTest {
    static final class Switch {
        int size(CharSequence text) {
            return switch (text) {
                case String string -> string.length();
                default -> 0;
            };
        }
    }

    @Test
    void theVersionAndTheSelectorChangeButTheLinesDoNot(@TempDir Path directory) throws IOException {
        Path file = Fixtures.copy(Switch.class, directory, ".class");
        ClassModel before = ClassFile.of().parse(file);
        lower(directory);
        ClassModel after = ClassFile.of().parse(file);

        assertThat(after.majorVersion()).isEqualTo(ClassFile.JAVA_21_VERSION);
        assertThat(code(after, InvokeDynamicInstruction.class)
                        .map(site -> site.type().stringValue()))
                .containsExactly("(Ljava/lang/Object;I)I");
        assertThat(code(after, LineNumber.class).map(LineNumber::line))
                .isEqualTo(code(before, LineNumber.class).map(LineNumber::line).toList());
    }

    @Test
    void anIncrementalBuildSeesNoChange(@TempDir Path directory) throws IOException {
        Path file = Fixtures.copy(Switch.class, directory, ".class");
        Files.setLastModifiedTime(file, FileTime.fromMillis(1000));
        lower(directory);
        byte[] once = Files.readAllBytes(file);
        lower(directory);

        assertThat(file).hasBinaryContent(once);
        assertThat(Files.getLastModifiedTime(file).toMillis()).isEqualTo(1000);
    }

    private static void lower(Path directory) throws IOException {
        var task = new LowerTask();
        task.setDirectory(directory.toFile());
        task.setRelease(21);
        task.execute();
    }

    private static <T extends CodeElement> Stream<T> code(ClassModel type, Class<T> kind) {
        return type.methods().stream()
                .flatMap(method -> method.code().orElseThrow().elementStream())
                .filter(kind::isInstance)
                .map(kind::cast);
    }
}
