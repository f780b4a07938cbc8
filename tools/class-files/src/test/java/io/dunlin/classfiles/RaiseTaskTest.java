package io.dunlin.classfiles;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

class RaiseTaskTest {
    private static final LocalDateTime TIME = LocalDateTime.of(2001, 2, 3, 4, 5, 6);

    public static class Shape {
        int corners() {
            return 0;
        }
    }

    public static final class Square extends Shape {
        @Override
        int corners() {
            return 4;
        }
    }

    /** Its stack map needs the common superclass of two classes of the jar. */
    public static final class Chooser implements IntUnaryOperator {
        @Override
        public int applyAsInt(int choice) {
            return (choice == 0 ? new Shape() : new Square()).corners();
        }
    }

    @Test
    void anOldClassPassesTheNewVerifierAndOtherEntriesStay(@TempDir Path directory) throws Exception {
        Path jar = directory.resolve("program.jar");
        byte[] recent = Files.readAllBytes(Fixtures.copy(Shape.class, directory, ".class"));
        try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
            add(out, "empty.txt", new byte[0]);
            add(out, fileOf(Shape.class), recent);
            for (Class<?> type : List.of(Square.class, Chooser.class)) {
                add(out, fileOf(type), asJava5(Fixtures.copy(type, directory, ".class")));
            }
        }

        var task = new RaiseTask();
        task.setJar(jar.toFile());
        task.execute();

        try (var zip = new ZipFile(jar.toFile());
                var loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            assertThat(zip.stream().map(ZipEntry::getTimeLocal)).hasSize(4).containsOnly(TIME);
            assertThat(zip.getInputStream(zip.getEntry(fileOf(Shape.class)))).hasBinaryContent(recent);
            byte[] raised =
                    zip.getInputStream(zip.getEntry(fileOf(Chooser.class))).readAllBytes();
            assertThat(ClassFile.of().parse(raised).majorVersion()).isEqualTo(ClassFile.JAVA_7_VERSION);
            var chooser = (IntUnaryOperator)
                    loader.loadClass(Chooser.class.getName()).getConstructor().newInstance();
            assertThat(chooser.applyAsInt(1)).isEqualTo(4);
        }
    }

    private static String fileOf(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }

    private static void add(ZipOutputStream out, String name, byte[] content) throws IOException {
        var entry = new ZipEntry(name);
        entry.setTimeLocal(TIME);
        out.putNextEntry(entry);
        out.write(content);
    }

    private static byte[] asJava5(Path classFile) throws IOException {
        var type = new ClassNode();
        new ClassReader(Files.readAllBytes(classFile)).accept(type, ClassReader.SKIP_FRAMES);
        type.version = Opcodes.V1_5;
        var writer = new ClassWriter(0);
        type.accept(writer);
        return writer.toByteArray();
    }
}
