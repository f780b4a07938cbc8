package io.dunlin.classfiles;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

/**
 * Adds stack maps to a jar's class files from before Java 6, and raises their version. The JVM cannot verify such classes
 * ahead of time, so its class caches omit them and their subtypes (docs/adr/0132). The result is reproducible.
 */
public final class RaiseTask {
    /** The offset of {@code major_version} (JVMS 4.1). */
    private static final int MAJOR_VERSION = 6;

    private Path jar = Path.of("");

    public void setJar(File jar) {
        this.jar = jar.toPath();
    }

    public void execute() throws IOException {
        Path raised = Path.of(jar + ".raised");
        try (var in = new ZipFile(jar.toFile());
                var classes = new ClassPath(jar.toString());
                var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(raised)))) {
            ClassLoader loader = loaderOf(classes);
            for (ZipEntry entry : Collections.list(in.entries())) {
                var copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal());
                out.putNextEntry(copy);
                try (InputStream content = in.getInputStream(entry)) {
                    byte[] bytes = content.readAllBytes();
                    out.write(entry.getName().endsWith(".class") && isOld(bytes) ? raise(bytes, loader) : bytes);
                }
            }
        }
        Files.move(raised, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private static boolean isOld(byte[] classFile) {
        return classFile[MAJOR_VERSION] == 0 && classFile[MAJOR_VERSION + 1] < Opcodes.V1_6;
    }

    /** ASM loads classes, without initializing them, to find their common superclass. */
    private static ClassLoader loaderOf(ClassPath classes) {
        return new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                byte[] bytes = classes.find(name.replace('.', '/')).orElseThrow(() -> new ClassNotFoundException(name));
                return defineClass(name, bytes, 0, bytes.length);
            }
        };
    }

    private static byte[] raise(byte[] classFile, ClassLoader loader) {
        var type = new ClassNode();
        new ClassReader(classFile).accept(type, 0);
        type.version = Opcodes.V1_7; // For Java 6, the JVM would hide a wrong stack map by using its old verifier.
        var writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES) {
            @Override
            protected ClassLoader getClassLoader() {
                return loader;
            }
        };
        type.accept(writer);
        return writer.toByteArray();
    }
}
