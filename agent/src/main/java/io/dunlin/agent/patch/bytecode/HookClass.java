package io.dunlin.agent.patch.bytecode;

import static org.objectweb.asm.Opcodes.AALOAD;
import static org.objectweb.asm.Opcodes.AASTORE;
import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.ACC_VOLATILE;
import static org.objectweb.asm.Opcodes.ACONST_NULL;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ARETURN;
import static org.objectweb.asm.Opcodes.ARRAYLENGTH;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.F_SAME1;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.ICONST_1;
import static org.objectweb.asm.Opcodes.IFNONNULL;
import static org.objectweb.asm.Opcodes.IFNULL;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.ISUB;
import static org.objectweb.asm.Opcodes.V17;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;

/**
 * A generated class in {@code java.base}, through which patched code reaches hooks in the agent's class loader:
 *
 * <pre>{@code
 * static Object call(int index, Object[] values) {
 *     return hooks == null ? null : hooks[index].apply(values);
 * }
 *
 * static Object replace(Object result, int index, Object[] values) {
 *     values[values.length - 1] = result;
 *     Object answer = call(index, values);
 *     return answer != null ? answer : result;
 * }
 * }</pre>
 */
public final class HookClass {
    private static final String OBJECT = "java/lang/Object";
    private static final String FUNCTION = "java/util/function/Function";
    private static final String FUNCTIONS = "[L" + FUNCTION + ";";
    private static final String CALL = "(I[Ljava/lang/Object;)Ljava/lang/Object;";
    private static final String REPLACE = "(Ljava/lang/Object;I[Ljava/lang/Object;)Ljava/lang/Object;";

    private final Field hooks;

    HookClass(Field hooks) {
        this.hooks = hooks;
    }

    /**
     * Defines the class in the package of {@code neighbor}. That package's exports decide who can call it.
     *
     * @param name the name in the JVM's internal form, with slashes
     */
    public static HookClass define(JavaBase javaBase, Class<?> neighbor, String name) {
        return new HookClass(javaBase.field(javaBase.define(neighbor, classFile(name)), "hooks", Function[].class));
    }

    static byte[] classFile(String name) {
        ClassWriter type = new ClassWriter(0);
        type.visit(V17, ACC_PUBLIC | ACC_FINAL | ACC_SYNTHETIC, name, null, OBJECT, null);
        type.visitField(ACC_PRIVATE | ACC_STATIC | ACC_VOLATILE, "hooks", FUNCTIONS, null, null);
        writeCall(type.visitMethod(ACC_PUBLIC | ACC_STATIC, "call", CALL, null, null), name);
        writeReplace(type.visitMethod(ACC_PUBLIC | ACC_STATIC, "replace", REPLACE, null, null), name);
        return type.toByteArray();
    }

    static void emitCall(MethodVisitor code, String name) {
        code.visitMethodInsn(INVOKESTATIC, name, "call", CALL, false);
    }

    static void emitReplace(MethodVisitor code, String name) {
        code.visitMethodInsn(INVOKESTATIC, name, "replace", REPLACE, false);
    }

    /** Connects all hooks at once. A hook's index is its position in the list. */
    public void connect(List<Hook> connected) {
        Function<?, ?>[] functions = new Function<?, ?>[connected.size()];
        for (int i = 0; i < functions.length; i++) {
            functions[i] = new Adapter(connected.get(i));
        }
        try {
            hooks.set(null, functions);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot set " + hooks, e);
        }
    }

    private static void writeCall(MethodVisitor code, String name) {
        Label unconnected = new Label();
        code.visitFieldInsn(GETSTATIC, name, "hooks", FUNCTIONS);
        code.visitInsn(DUP);
        code.visitJumpInsn(IFNULL, unconnected);
        code.visitVarInsn(ILOAD, 0);
        code.visitInsn(AALOAD);
        code.visitVarInsn(ALOAD, 1);
        code.visitMethodInsn(INVOKEINTERFACE, FUNCTION, "apply", "(Ljava/lang/Object;)Ljava/lang/Object;", true);
        code.visitInsn(ARETURN);
        code.visitLabel(unconnected);
        code.visitFrame(F_SAME1, 0, null, 1, new Object[] {FUNCTIONS});
        code.visitInsn(ACONST_NULL);
        code.visitInsn(ARETURN);
        code.visitMaxs(2, 2);
    }

    private static void writeReplace(MethodVisitor code, String name) {
        Label answered = new Label();
        code.visitVarInsn(ALOAD, 2);
        code.visitInsn(DUP);
        code.visitInsn(ARRAYLENGTH);
        code.visitInsn(ICONST_1);
        code.visitInsn(ISUB);
        code.visitVarInsn(ALOAD, 0);
        code.visitInsn(AASTORE);
        code.visitVarInsn(ILOAD, 1);
        code.visitVarInsn(ALOAD, 2);
        emitCall(code, name);
        code.visitInsn(DUP);
        code.visitJumpInsn(IFNONNULL, answered);
        code.visitVarInsn(ALOAD, 0);
        code.visitInsn(ARETURN);
        code.visitLabel(answered);
        code.visitFrame(F_SAME1, 0, null, 1, new Object[] {OBJECT});
        code.visitInsn(ARETURN);
        code.visitMaxs(3, 3);
    }

    /** Presents a hook as a type that {@code java.base} knows. */
    private record Adapter(Hook hook) implements Function<Object[], @Nullable Object> {
        @Override
        public @Nullable Object apply(Object[] values) {
            try {
                return hook.call(values);
            } catch (IOException e) {
                throw Adapter.<RuntimeException>rethrow(e);
            }
        }

        /** Throws a checked exception without declaring it. The patched method declares it. */
        @SuppressWarnings("unchecked")
        private static <T extends Exception> RuntimeException rethrow(Exception e) throws T {
            throw (T) e;
        }
    }
}
