package io.dunlin.agent.patch.bytecode;

import static org.objectweb.asm.Opcodes.AASTORE;
import static org.objectweb.asm.Opcodes.ANEWARRAY;
import static org.objectweb.asm.Opcodes.ARETURN;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.CHECKCAST;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.F_SAME1;
import static org.objectweb.asm.Opcodes.IFNULL;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.POP;
import static org.objectweb.asm.Opcodes.SIPUSH;

import io.dunlin.agent.patch.bytecode.Patch.Position;
import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Rewrites the code of one method for one patch.
 *
 * <p>The new code has no local variables, and branches only on entry, where the types are those of the signature. The
 * method's stack map frames therefore stay valid. Computing new ones would need classes that may not be loaded yet.
 */
final class HookInsertion extends MethodVisitor {
    private static final String OBJECT = "java/lang/Object";

    /** The index, the array twice, a position in it and a value of two words. */
    private static final int MAX_ADDED_STACK = 6;

    private final Patch patch;
    private final String hookClass;
    private final int index;
    private final Type returnType;

    /** The types of the receiver and the parameters, in the order of their local variables. */
    private final List<Type> values = new ArrayList<>();

    private boolean inserted;

    HookInsertion(MethodVisitor next, Patch patch, boolean isStatic, String descriptor, String hookClass, int index) {
        super(ASM9, next);
        this.patch = patch;
        this.hookClass = hookClass;
        this.index = index;
        this.returnType = Type.getReturnType(descriptor);
        if (!isStatic) {
            values.add(Type.getObjectType(OBJECT));
        }
        values.addAll(List.of(Type.getArgumentTypes(descriptor)));
    }

    /** Returns whether the method had a place for the hook. */
    boolean inserted() {
        return inserted;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (patch.position() != Position.BEFORE) {
            return;
        }
        Label unanswered = new Label();
        loadValues(0);
        HookClass.emitCall(mv, hookClass);
        mv.visitInsn(DUP);
        mv.visitJumpInsn(IFNULL, unanswered);
        convert(returnType);
        mv.visitInsn(returnType.getOpcode(IRETURN));
        mv.visitLabel(unanswered);
        mv.visitFrame(F_SAME1, 0, null, 1, new Object[] {OBJECT});
        mv.visitInsn(POP);
        inserted = true;
    }

    @Override
    public void visitInsn(int opcode) {
        if (patch.position() == Position.AFTER && opcode == ARETURN) {
            replaceResult(returnType);
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (patch.position() == Position.AFTER_CALL
                && patch.callee().equals(References.member(owner, name))
                && isReference(Type.getReturnType(descriptor))) {
            replaceResult(Type.getReturnType(descriptor));
        }
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + MAX_ADDED_STACK, maxLocals);
    }

    /** Passes the object on top of the operand stack to the hook, and replaces it if the hook answers. */
    private void replaceResult(Type type) {
        loadValues(1);
        HookClass.emitReplace(mv, hookClass);
        convert(type);
        inserted = true;
    }

    /** Pushes the hook's index and the array of values, which has room for {@code spare} more. */
    private void loadValues(int spare) {
        mv.visitIntInsn(SIPUSH, index);
        mv.visitIntInsn(SIPUSH, values.size() + spare);
        mv.visitTypeInsn(ANEWARRAY, OBJECT);
        int slot = 0;
        for (int i = 0; i < values.size(); i++) {
            Type type = values.get(i);
            mv.visitInsn(DUP);
            mv.visitIntInsn(SIPUSH, i);
            mv.visitVarInsn(type.getOpcode(ILOAD), slot);
            if (!isReference(type)) {
                Type wrapper = wrapper(type);
                String valueOf = Type.getMethodDescriptor(wrapper, type);
                mv.visitMethodInsn(INVOKESTATIC, wrapper.getInternalName(), "valueOf", valueOf, false);
            }
            mv.visitInsn(AASTORE);
            slot += type.getSize();
        }
    }

    private void convert(Type type) {
        if (isReference(type)) {
            mv.visitTypeInsn(CHECKCAST, type.getInternalName());
        } else if (type.getSort() != Type.VOID) {
            String wrapper = wrapper(type).getInternalName();
            mv.visitTypeInsn(CHECKCAST, wrapper);
            mv.visitMethodInsn(
                    INVOKEVIRTUAL, wrapper, type.getClassName() + "Value", Type.getMethodDescriptor(type), false);
        }
    }

    private static boolean isReference(Type type) {
        return type.getSort() == Type.OBJECT || type.getSort() == Type.ARRAY;
    }

    private static Type wrapper(Type primitive) {
        return Type.getType(
                switch (primitive.getSort()) {
                    case Type.BOOLEAN -> Boolean.class;
                    case Type.CHAR -> Character.class;
                    case Type.BYTE -> Byte.class;
                    case Type.SHORT -> Short.class;
                    case Type.INT -> Integer.class;
                    case Type.FLOAT -> Float.class;
                    case Type.LONG -> Long.class;
                    case Type.DOUBLE -> Double.class;
                    default -> throw new IllegalArgumentException(primitive + " has no wrapper class");
                });
    }
}
