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
 * A generated class in {@code java.base}, through which patched code reaches hooks in the agent's class loader. Its one
 * method, {@code static Object call(int index, Object[] values)}, calls the hook with that index, or returns null until
 * the hooks are connected.
 */
public final class HookClass {
    private static final ClassDesc FUNCTION = ClassDesc.of("java.util.function.Function");
    private static final MethodTypeDesc CALL = MethodTypeDesc.of(CD_Object, CD_int, CD_Object.arrayType());

    private final Field hooks;

    private HookClass(Field hooks) {
        this.hooks = hooks;
    }

    /** Defines the class in the package of {@code neighbor}. That package's exports decide who can call it. */
    public static HookClass define(JavaBase javaBase, Class<?> neighbor, ClassDesc name) {
        byte[] classFile = ClassFile.of()
                .build(
                        name,
                        type -> type.withFlags(ACC_PUBLIC | ACC_FINAL | ACC_SYNTHETIC)
                                .withField("hooks", FUNCTION.arrayType(), ACC_PRIVATE | ACC_STATIC | ACC_VOLATILE)
                                .withMethodBody("call", CALL, ACC_PUBLIC | ACC_STATIC, code -> dispatch(code, name)));
        return new HookClass(javaBase.field(javaBase.define(neighbor, classFile), "hooks", Function[].class));
    }

    /** Emits a call that takes an index and an array of values from the operand stack, and leaves the hook's result. */
    public static void emitCall(CodeBuilder code, ClassDesc name) {
        code.invokestatic(name, "call", CALL);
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

    private static void dispatch(CodeBuilder code, ClassDesc name) {
        Label unconnected = code.newLabel();
        code.getstatic(name, "hooks", FUNCTION.arrayType()).dup().ifnull(unconnected);
        code.iload(0).aaload().aload(1);
        code.invokeinterface(FUNCTION, "apply", MethodTypeDesc.of(CD_Object, CD_Object));
        code.areturn();
        code.labelBinding(unconnected).aconst_null().areturn();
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
