package io.dunlin.classfiles;

import java.util.Optional;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Makes one class use the {@link Replacements}. It first redirects calls and method references, and then renames types.
 * The {@link Gate} finds what it leaves.
 */
final class Rewriter {
    private final Replacements replacements;
    private boolean isChanged;

    private Rewriter(Replacements replacements) {
        this.replacements = replacements;
    }

    /** Returns the rewritten class file, or empty if it uses nothing that has a replacement. */
    static Optional<byte[]> rewrite(byte[] classFile, Replacements replacements) {
        return new Rewriter(replacements).rewrite(classFile);
    }

    private Optional<byte[]> rewrite(byte[] classFile) {
        var type = new ClassNode();
        new ClassReader(classFile).accept(type, 0);
        // A replacement may call what it replaces.
        if (!replacements.contains(type.name)) {
            type.methods.forEach(this::redirectCalls);
        }
        type.innerClasses.removeIf(inner -> !replacements.ofType(inner.name).equals(inner.name));
        var renamed = new ClassNode();
        type.accept(new ClassRemapper(renamed, new TypeRenamer()));
        if (!isChanged) {
            return Optional.empty();
        }
        renamed.methods.forEach(this::callClassesInsteadOfInterfaces);
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        renamed.accept(writer);
        return Optional.of(writer.toByteArray());
    }

    private void redirectCalls(MethodNode method) {
        int unconstructed = 0;
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction.getOpcode() == Opcodes.NEW) {
                unconstructed++;
            } else if (instruction instanceof InvokeDynamicInsnNode site) {
                redirect(site);
            } else if (instruction instanceof MethodInsnNode call) {
                boolean isNew = call.name.equals("<init>") && unconstructed > 0;
                unconstructed -= isNew ? 1 : 0;
                // Only the class itself can make a call to super.
                if (isNew || call.getOpcode() != Opcodes.INVOKESPECIAL) {
                    replacements.ofCall(call.owner, call.name, call.desc).ifPresent(to -> redirect(method, call, to));
                }
            }
        }
    }

    private void redirect(MethodNode method, MethodInsnNode call, Handle to) {
        var code = new InsnList();
        code.add(new MethodInsnNode(Opcodes.INVOKESTATIC, to.getOwner(), to.getName(), to.getDesc(), false));
        Type result = Type.getReturnType(call.desc);
        if (call.name.equals("<init>")) {
            // Below the factory's result are the two references to the object that will never be constructed.
            code.add(new InsnNode(Opcodes.DUP_X2));
            code.add(new InsnNode(Opcodes.POP));
            code.add(new InsnNode(Opcodes.POP2));
        } else if (!result.equals(Type.getReturnType(to.getDesc()))) {
            code.add(new TypeInsnNode(Opcodes.CHECKCAST, result.getInternalName()));
        }
        method.instructions.insert(call, code);
        method.instructions.remove(call);
        isChanged = true;
    }

    private void redirect(InvokeDynamicInsnNode site) {
        site.bsm = redirected(site.bsm);
        for (int i = 0; i < site.bsmArgs.length; i++) {
            if (site.bsmArgs[i] instanceof Handle old && !redirected(old).equals(old)) {
                Handle replacement = redirected(old);
                site.bsmArgs[i] = replacement;
                // A bound receiver must have exactly the type of the static method's parameter.
                Type[] captured = Type.getArgumentTypes(site.desc);
                System.arraycopy(Type.getArgumentTypes(replacement.getDesc()), 0, captured, 0, captured.length);
                site.desc = Type.getMethodDescriptor(Type.getReturnType(site.desc), captured);
            }
        }
    }

    private Handle redirected(Handle handle) {
        if (handle.getTag() < Opcodes.H_INVOKEVIRTUAL || handle.getTag() == Opcodes.H_INVOKESPECIAL) {
            return handle;
        }
        Optional<Handle> replacement = replacements.ofCall(handle.getOwner(), handle.getName(), handle.getDesc());
        isChanged |= replacement.isPresent();
        return replacement.orElse(handle);
    }

    private void callClassesInsteadOfInterfaces(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof MethodInsnNode call && replacements.contains(call.owner)) {
                call.itf = false;
                if (call.getOpcode() == Opcodes.INVOKEINTERFACE) {
                    call.setOpcode(Opcodes.INVOKEVIRTUAL);
                }
            } else if (instruction instanceof InvokeDynamicInsnNode site) {
                for (int i = 0; i < site.bsmArgs.length; i++) {
                    if (site.bsmArgs[i] instanceof Handle old && replacements.contains(old.getOwner())) {
                        int tag = old.getTag() == Opcodes.H_INVOKEINTERFACE ? Opcodes.H_INVOKEVIRTUAL : old.getTag();
                        site.bsmArgs[i] = new Handle(tag, old.getOwner(), old.getName(), old.getDesc(), false);
                    }
                }
            }
        }
    }

    private final class TypeRenamer extends Remapper {
        TypeRenamer() {
            super(Opcodes.ASM9);
        }

        @Override
        public String map(String type) {
            String replacement = replacements.ofType(type);
            isChanged |= !replacement.equals(type);
            return replacement;
        }
    }
}
