package io.dunlin.interop.patch;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/** A second agent. Given the name of a method of {@code NetworkInterface}, it simulates a JDK without that method. */
public final class OtherAgent {
    private static @Nullable Instrumentation instrumentation;

    private OtherAgent() {}

    /** Writes the agent's jar, which needs only a manifest because this class is on the class path. */
    static String option(Path directory) throws IOException {
        var manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Premain-Class", OtherAgent.class.getName());
        attributes.putValue("Can-Retransform-Classes", "true");
        attributes.putValue("Can-Redefine-Classes", "true");
        Path jar = directory.resolve("other-agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return "-javaagent:" + jar;
    }

    public static void premain(@Nullable String removedMethod, Instrumentation given) {
        instrumentation = given;
        if (removedMethod == null) {
            return;
        }
        given.addTransformer(new ClassFileTransformer() {
            @Override
            public byte @Nullable [] transform(
                    ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] classFile) {
                return "java/net/NetworkInterface".equals(name) ? without(removedMethod, classFile) : null;
            }
        });
    }

    private static byte[] without(String removedMethod, byte[] classFile) {
        ClassFile files = ClassFile.of();
        return files.transformClass(
                files.parse(classFile),
                ClassTransform.dropping(element -> element instanceof MethodModel method
                        && method.methodName().equalsString(removedMethod)));
    }

    /** Retransforms a class as a monitoring agent does, then reloads its original class file as a debugger does. */
    static void reload(Class<?> type) throws Exception {
        Objects.requireNonNull(instrumentation).retransformClasses(type);
        try (InputStream original = type.getResourceAsStream(type.getSimpleName() + ".class")) {
            instrumentation.redefineClasses(new ClassDefinition(type, original.readAllBytes()));
        }
    }
}
