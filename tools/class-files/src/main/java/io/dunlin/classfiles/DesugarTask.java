package io.dunlin.classfiles;

import static io.dunlin.classfiles.AgentLayout.HIDDEN;
import static io.dunlin.classfiles.AgentLayout.OURS;
import static io.dunlin.classfiles.AgentLayout.SUFFIX;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;

/**
 * Compiles lambdas to ordinary classes in the unpacked contents of the agent's jar. The JVM would otherwise generate a
 * class for each while the application waits for the agent (docs/adr/0072). Only the classes that a start needs are
 * rewritten, which keeps the jar small.
 */
public final class DesugarTask {
    private Path directory = Path.of("");
    private Path list = Path.of("");

    public void setDirectory(File directory) {
        this.directory = directory.toPath();
    }

    /** Sets the file that names the classes to rewrite, one in each line. Lines that name no class are ignored. */
    public void setList(File list) {
        this.list = list.toPath();
    }

    public void execute() throws IOException {
        Map<String, ClassNode> classes = read();
        Map<String, Lambdas> packages = new TreeMap<>();
        for (String name : new TreeSet<>(Files.readAllLines(list))) {
            ClassNode host = classes.get(name.replace('.', '/'));
            if (host == null) {
                continue;
            }
            String prefix = host.name.substring(0, host.name.lastIndexOf('/') + 1);
            Lambdas lambdas = packages.computeIfAbsent(prefix, key -> new Lambdas(key, classes));
            if (lambdas.extractFrom(host)) {
                var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
                host.accept(writer);
                write(host.name, writer.toByteArray());
            }
        }
        for (Lambdas lambdas : packages.values()) {
            for (LambdaGroup group : lambdas.groups()) {
                write(group.name(), group.toClassFile());
            }
        }
    }

    private Map<String, ClassNode> read() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory.resolve(HIDDEN + OURS))) {
            files = all.filter(file -> file.toString().endsWith(SUFFIX)).toList();
        }
        Map<String, ClassNode> classes = new TreeMap<>();
        for (Path file : files) {
            var type = new ClassNode();
            new ClassReader(Files.readAllBytes(file)).accept(type, 0);
            classes.put(type.name, type);
        }
        return classes;
    }

    private void write(String name, byte[] classFile) throws IOException {
        Files.write(directory.resolve(HIDDEN + name + SUFFIX), classFile);
    }
}
