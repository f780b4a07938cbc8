package io.dunlin.classfiles;

import static io.dunlin.classfiles.AgentLayout.SUFFIX;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Gives the agent's jar the effect of the daemon's {@code dontinline} options, which an agent cannot pass to its JVM. It
 * appends unreachable code to those methods, so that HotSpot finds them too large to inline. Each compilation is then
 * smaller, and needs less of the container's memory (docs/adr/0095).
 */
public final class DontInlineTask {
    private static final String OPTION = "-XX:CompileCommand=dontinline,";

    /** The default of {@code -XX:FreqInlineSize}, in bytes. */
    static final int LARGEST_INLINED = 325;

    private Path directory = Path.of("");
    private Path options = Path.of("");

    public void setDirectory(File directory) {
        this.directory = directory.toPath();
    }

    /** Sets the file of JVM options, which has one in each line. */
    public void setOptions(File options) {
        this.options = options.toPath();
    }

    public void execute() throws IOException {
        Pattern selected = Pattern.compile(Files.readAllLines(options).stream()
                .filter(line -> line.startsWith(OPTION))
                .map(line -> line.substring(OPTION.length()).replace('.', '/'))
                .map(glob -> Pattern.quote(glob).replace("*", "\\E.*\\Q"))
                .collect(Collectors.joining("|")));
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(file -> file.toString().endsWith(SUFFIX)).toList();
        }
        for (Path file : files) {
            var reader = new ClassReader(Files.readAllBytes(file));
            if (reader.getClassName().startsWith(AgentLayout.OURS)) {
                rewrite(file, reader, selected);
            }
        }
    }

    private static void rewrite(Path file, ClassReader reader, Pattern selected) throws IOException {
        var type = new ClassNode();
        reader.accept(type, 0);
        List<MethodNode> methods = type.methods.stream()
                .filter(method -> method.instructions.size() > 0 && !method.name.startsWith("<"))
                .filter(method ->
                        selected.matcher(type.name + "::" + method.name).matches())
                .toList();
        if (!methods.isEmpty()) {
            methods.forEach(DontInlineTask::pad);
            var writer = new ClassWriter(0);
            type.accept(writer);
            Files.write(file, writer.toByteArray());
        }
    }

    private static void pad(MethodNode method) {
        method.visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
        for (int i = 0; i < LARGEST_INLINED; i++) {
            method.visitInsn(Opcodes.NOP);
        }
        method.visitInsn(Opcodes.ATHROW);
        method.maxStack = Math.max(1, method.maxStack);
    }
}
