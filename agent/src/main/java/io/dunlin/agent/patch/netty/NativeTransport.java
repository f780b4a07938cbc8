package io.dunlin.agent.patch.netty;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.ICONST_1;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.NEW;
import static org.objectweb.asm.Opcodes.POP;
import static org.objectweb.asm.Opcodes.PUTSTATIC;

import io.dunlin.agent.patch.bytecode.ClassFiles;
import io.dunlin.agent.patch.bytecode.ClassPatch;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.Patch;
import java.util.List;
import org.objectweb.asm.MethodVisitor;

/**
 * Makes a native transport report that it is unavailable, so that libraries fall back to NIO.
 *
 * <p>Each transport has a class whose static initializer stores the reason why it is unavailable, or null. The patch
 * stores its own reason. It also makes the initializer read the property {@code io.netty.transport.noNative} as true,
 * under whatever name shading gave it, so that the native library is not even loaded.
 */
final class NativeTransport extends ClassFiles.Rewriter {
    private static final String REASON = "the Dunlin agent disables Netty's native transports, because they bypass the"
            + " overlay network: use the NIO transport";
    private static final String EXCEPTION = "java/lang/UnsupportedOperationException";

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
    static byte[] patch(byte[] classFile) {
        NativeTransport rewriter = new NativeTransport();
        byte[] patched = rewriter.rewrite(classFile);
        if (!rewriter.replacedReason) {
            throw new IllegalArgumentException("its static initializer sets no field of type Throwable");
        }
        return patched;
    }

    /** Returns a class file that only answers the questions about its availability as the {@link #hooks} say, and still works. */
    static byte[] discourage(byte[] classFile, String hookClass) {
        String type = "static " + ClassFiles.reader(classFile).getClassName().replace('/', '.');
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
    public MethodVisitor visitMethod(int access, String name, String descriptor, String generic, String[] exceptions) {
        MethodVisitor code = super.visitMethod(access, name, descriptor, generic, exceptions);
        return name.equals("<clinit>") ? new Initializer(code) : code;
    }

    private final class Initializer extends MethodVisitor {
        private boolean readsNoNative;

        Initializer(MethodVisitor next) {
            super(ASM9, next);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == PUTSTATIC && descriptor.equals("Ljava/lang/Throwable;")) {
                mv.visitInsn(POP);
                mv.visitTypeInsn(NEW, EXCEPTION);
                mv.visitInsn(DUP);
                mv.visitLdcInsn(REASON);
                mv.visitMethodInsn(INVOKESPECIAL, EXCEPTION, "<init>", "(Ljava/lang/String;)V", false);
                replacedReason = true;
            }
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }

        @Override
        public void visitLdcInsn(Object constant) {
            super.visitLdcInsn(constant);
            readsNoNative |= constant instanceof String text && text.endsWith(".transport.noNative");
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            if (readsNoNative && descriptor.equals("(Ljava/lang/String;Z)Z")) {
                mv.visitInsn(POP);
                mv.visitInsn(ICONST_1);
            }
            readsNoNative = false;
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            super.visitMaxs(maxStack + 2, maxLocals);
        }
    }
}
