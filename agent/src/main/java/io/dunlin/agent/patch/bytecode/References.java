package io.dunlin.agent.patch.bytecode;

import java.util.Set;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Collects the fields and methods that some code refers to, in each form in which a {@link Patch} can name them. */
final class References extends MethodVisitor {
    private final Set<String> found;

    References(MethodVisitor next, Set<String> found) {
        super(Opcodes.ASM9, next);
        this.found = found;
    }

    static String member(String owner, String name) {
        return owner.replace('/', '.') + "." + name;
    }

    static String method(boolean isStatic, String owner, String name, String descriptor) {
        return (isStatic ? Patch.STATIC : "") + member(owner, name) + descriptor;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        found.add(member(owner, name));
        super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        found.add(member(owner, name));
        found.add(method(opcode == Opcodes.INVOKESTATIC, owner, name, descriptor));
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }
}
