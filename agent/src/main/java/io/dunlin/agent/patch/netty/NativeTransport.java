package io.dunlin.agent.patch.netty;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_Throwable;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import io.dunlin.agent.patch.bytecode.ClassFiles;
import io.dunlin.agent.patch.bytecode.ClassPatch;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.Patch;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Map;

/**
 * Makes a native transport report that it is unavailable, so that libraries fall back to NIO.
 *
 * <p>Each transport has a class whose static initializer stores the reason why it is unavailable, or null. The patch
 * stores its own reason. It also makes the initializer read the property {@code io.netty.transport.noNative} as true,
 * under whatever name shading gave it, so that the native library is not even loaded.
 */
final class NativeTransport implements ClassFiles.Insertion {
    private static final String REASON = "the Dunlin agent disables Netty's native transports, because they bypass the"
            + " overlay network: use the NIO transport";
    private static final ClassDesc EXCEPTION = ClassDesc.of(UnsupportedOperationException.class.getName());

    private boolean replacedReason;
    private boolean readsNoNative;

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
    static byte[] patch(byte[] classFile) {
        NativeTransport rewriter = new NativeTransport();
        ClassModel type = ClassFiles.parse(classFile);
        byte[] patched = type.methods().stream()
                .filter(method -> method.methodName().equalsString(CLASS_INIT_NAME))
                .findFirst()
                .map(initializer -> ClassFiles.insert(type, Map.of(initializer, List.of(rewriter))))
                .orElse(classFile);
        if (!rewriter.replacedReason) {
            throw new IllegalArgumentException("its static initializer sets no field of type Throwable");
        }
        return patched;
    }

    /** Returns a class file that only answers the questions about its availability as the {@link #hooks} say, and still works. */
    static byte[] discourage(byte[] classFile, String hookClass) {
        String type = "static " + ClassFiles.nameOf(ClassFiles.parse(classFile));
        return ClassPatch.apply(
                classFile,
                List.of(
                        Patch.before(type + ".isAvailable()Z"),
                        Patch.before(type + ".unavailabilityCause()Ljava/lang/Throwable;"),
                        Patch.before(type + ".ensureAvailability()V")),
                hookClass);
    }

    static List<Hook> hooks(NettyPatches.NativeUse use) {
        return List.of(
                _ -> use.isDiscouraged() ? false : null,
                _ -> use.isDiscouraged() ? new UnsupportedOperationException(REASON) : null,
                _ -> {
                    use.onUse();
                    return null;
                });
    }

    @Override
    public void before(CodeBuilder code, CodeElement element) {
        if (element instanceof FieldInstruction access
                && access.opcode() == Opcode.PUTSTATIC
                && access.typeSymbol().equals(CD_Throwable)) {
            code.pop().new_(EXCEPTION).dup().ldc(REASON);
            code.invokespecial(EXCEPTION, INIT_NAME, MethodTypeDesc.of(CD_void, CD_String));
            replacedReason = true;
        }
    }

    @Override
    public void after(CodeBuilder code, CodeElement element) {
        if (element instanceof ConstantInstruction load) {
            readsNoNative |= load.constantValue() instanceof String text && text.endsWith(".transport.noNative");
        } else if (element instanceof InvokeInstruction call) {
            if (readsNoNative && call.type().equalsString("(Ljava/lang/String;Z)Z")) {
                code.pop().iconst_1();
            }
            readsNoNative = false;
        }
    }
}
