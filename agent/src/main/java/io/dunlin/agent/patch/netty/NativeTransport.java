package io.dunlin.agent.patch.netty;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_Throwable;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/**
 * Makes a native transport report that it is unavailable, so that libraries fall back to NIO.
 *
 * <p>Each transport has a class whose static initializer stores the reason why it is unavailable, or null. The patch
 * stores its own reason. It also makes the initializer read the property {@code io.netty.transport.noNative} as true,
 * under whatever name shading gave it, so that the native library is not even loaded.
 */
final class NativeTransport implements CodeTransform {
    private static final String REASON = "the Dunlin agent disables Netty's native transports, because they bypass the"
            + " overlay network: use the NIO transport";
    private static final ClassDesc EXCEPTION = ClassDesc.of("java.lang.UnsupportedOperationException");

    private boolean readsNoNative;
    private boolean replacedReason;

    private NativeTransport() {}

    /** Returns whether the class, named in the JVM's internal form, is the one that probes for a transport. */
    static boolean matches(String name) {
        return name.endsWith("/channel/epoll/Epoll")
                || name.endsWith("/channel/kqueue/KQueue")
                || name.endsWith("/channel/uring/IoUring")
                || name.endsWith("/channel/uring/IOUring");
    }

    /**
     * Returns the patched class file.
     *
     * @throws IllegalArgumentException if the class stores no reason
     */
    static byte[] patch(ClassFile files, byte[] classFile) {
        NativeTransport transform = new NativeTransport();
        byte[] patched = files.transformClass(
                files.parse(classFile),
                ClassTransform.transformingMethodBodies(
                        method -> method.methodName().equalsString(CLASS_INIT_NAME), transform));
        if (!transform.replacedReason) {
            throw new IllegalArgumentException("its static initializer sets no field of type Throwable");
        }
        return patched;
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
        if (element instanceof FieldInstruction field
                && field.opcode() == Opcode.PUTSTATIC
                && field.typeSymbol().equals(CD_Throwable)) {
            code.pop().new_(EXCEPTION).dup().ldc(REASON);
            code.invokespecial(EXCEPTION, INIT_NAME, MethodTypeDesc.of(CD_void, CD_String));
            replacedReason = true;
        }
        code.with(element);
        if (element instanceof ConstantInstruction constant
                && constant.constantValue() instanceof String text
                && text.endsWith(".transport.noNative")) {
            readsNoNative = true;
        } else if (readsNoNative && element instanceof InvokeInstruction call) {
            readsNoNative = false;
            if (call.type().equalsString("(Ljava/lang/String;Z)Z")) {
                code.pop().iconst_1();
            }
        }
    }
}
