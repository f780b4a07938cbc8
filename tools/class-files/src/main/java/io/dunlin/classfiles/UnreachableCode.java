package io.dunlin.classfiles;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** The packages, classes and methods that never run on Java 17, and may therefore use what it lacks. */
final class UnreachableCode {
    private static final String EXCEPTION = "java/lang/UnsupportedOperationException";

    private final List<String> names;
    private final Set<String> needed = new HashSet<>();

    /** Takes one qualified name on each line. A comment starts with {@code #}. */
    UnreachableCode(List<String> lines) {
        names = lines.stream()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(name -> !name.isEmpty())
                .toList();
    }

    boolean excuses(Gate.Finding finding) {
        String place = finding.type().replace('/', '.').replace('$', '.') + "." + finding.member() + ".";
        List<String> matching =
                names.stream().filter(name -> place.startsWith(name + ".")).toList();
        needed.addAll(matching);
        return !matching.isEmpty();
    }

    /** Returns the names that have excused nothing so far. */
    List<String> unneeded() {
        return names.stream().filter(name -> !needed.contains(name)).toList();
    }

    /**
     * Makes the methods with findings throw. Otherwise, the verifier could reject their whole class over a missing type,
     * and a call that was not expected would fail with an obscure error.
     */
    static byte[] disable(byte[] classFile, List<Gate.Finding> findings) {
        var type = new ClassNode();
        new ClassReader(classFile).accept(type, 0);
        type.methods.replaceAll(method -> method.instructions.size() > 0
                        && findings.stream().anyMatch(finding -> finding.isIn(method.name, method.desc))
                ? throwing(type.name.replace('/', '.'), method)
                : method);
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    private static MethodNode throwing(String className, MethodNode old) {
        var method = new MethodNode(old.access, old.name, old.desc, null, null);
        method.visitTypeInsn(Opcodes.NEW, EXCEPTION);
        method.visitInsn(Opcodes.DUP);
        method.visitLdcInsn(className + "." + old.name + " needs Java 21 or newer");
        method.visitMethodInsn(Opcodes.INVOKESPECIAL, EXCEPTION, "<init>", "(Ljava/lang/String;)V", false);
        method.visitInsn(Opcodes.ATHROW);
        return method;
    }
}
