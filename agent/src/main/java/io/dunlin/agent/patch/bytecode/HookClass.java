package io.dunlin.agent.patch.bytecode;

import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.classfile.ClassFile.ACC_SYNTHETIC;
import static java.lang.classfile.ClassFile.ACC_VOLATILE;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
    private static final ClassDesc FUNCTION = ClassDesc.of(Function.class.getName());
    private static final MethodTypeDesc CALL = MethodTypeDesc.of(CD_Object, CD_int, CD_Object.arrayType());
    private static final MethodTypeDesc REPLACE = CALL.insertParameterTypes(0, CD_Object);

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
        ClassDesc self = ClassDesc.ofInternalName(name);
        return ClassFile.of()
                .build(
                        self,
                        type -> type.withFlags(ACC_PUBLIC | ACC_FINAL | ACC_SYNTHETIC)
                                .withField("hooks", FUNCTION.arrayType(), ACC_PRIVATE | ACC_STATIC | ACC_VOLATILE)
                                .withMethodBody("call", CALL, ACC_PUBLIC | ACC_STATIC, code -> writeCall(code, self))
                                .withMethodBody(
                                        "replace", REPLACE, ACC_PUBLIC | ACC_STATIC, code -> writeReplace(code, self)));
    }

    static void emitCall(CodeBuilder code, ClassDesc hookClass) {
        code.invokestatic(hookClass, "call", CALL);
    }

    static void emitReplace(CodeBuilder code, ClassDesc hookClass) {
        code.invokestatic(hookClass, "replace", REPLACE);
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

    private static void writeCall(CodeBuilder code, ClassDesc self) {
        Label unconnected = code.newLabel();
        code.getstatic(self, "hooks", FUNCTION.arrayType()).dup().ifnull(unconnected);
        code.iload(0).aaload().aload(1);
        code.invokeinterface(FUNCTION, "apply", MethodTypeDesc.of(CD_Object, CD_Object))
                .areturn();
        code.labelBinding(unconnected).aconst_null().areturn();
    }

    private static void writeReplace(CodeBuilder code, ClassDesc self) {
        Label answered = code.newLabel();
        code.aload(2).dup().arraylength().iconst_1().isub().aload(0).aastore();
        emitCall(code.iload(1).aload(2), self);
        code.dup().ifnonnull(answered).aload(0).areturn();
        code.labelBinding(answered).areturn();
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
