package io.dunlin.interop.patch;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/** A second agent. Its option {@code CLASS:NAME} simulates a JDK in which a member of that class has another name. */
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

    public static void main(String[] arguments) throws IOException {
        Peer.main(arguments);
    }

    public static void premain(@Nullable String option, Instrumentation given) {
        instrumentation = given;
        if (option == null) {
            return;
        }
        String[] parts = option.split(":", 2);
        String target = parts[0].replace('.', '/');
        given.addTransformer(
                new ClassFileTransformer() {
                    @Override
                    public byte @Nullable [] transform(
                            ClassLoader loader,
                            String name,
                            Class<?> redefined,
                            ProtectionDomain domain,
                            byte[] classFile) {
                        return target.equals(name) ? rename(parts[1], classFile) : null;
                    }
                },
                true);
    }

    /** Changes the last letter of a name in the constant pool, where the length in two bytes precedes it. */
    private static byte[] rename(String name, byte[] classFile) {
        String constant = "\0" + (char) name.length() + name;
        String renamed = constant.substring(0, constant.length() - 1) + "_";
        return new String(classFile, StandardCharsets.ISO_8859_1)
                .replace(constant, renamed)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Retransforms a class as a monitoring agent does, then reloads its original class file as a debugger does. */
    static void reload(Class<?> type) throws Exception {
        Objects.requireNonNull(instrumentation).retransformClasses(type);
        try (InputStream original = type.getResourceAsStream(type.getSimpleName() + ".class")) {
            instrumentation.redefineClasses(new ClassDefinition(type, original.readAllBytes()));
        }
    }
}
