package io.dunlin.classfiles;

import java.nio.ByteBuffer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Makes a class file acceptable to an older JVM. No instruction moves, so line numbers stay valid. */
final class Lowering {
    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int MAJOR_VERSION_OF_RELEASE_0 = 44;

    /** Java 21 links a pattern switch only if its selector is declared as an {@code Object}. */
    private static final String TYPE_SWITCH = "(Ljava/lang/Object;I)I";

    private Lowering() {}

    /** Returns the oldest Java release that loads the class file. */
    static int releaseOf(byte[] classFile) {
        return ByteBuffer.wrap(classFile).getShort(MAJOR_VERSION_OFFSET) - MAJOR_VERSION_OF_RELEASE_0;
    }

    /** Returns a copy of the class file in which only the version differs. */
    static byte[] withRelease(byte[] classFile, int release) {
        return ByteBuffer.wrap(classFile.clone())
                .putShort(MAJOR_VERSION_OFFSET, (short) (MAJOR_VERSION_OF_RELEASE_0 + release))
                .array();
    }

    /** Returns a copy of the class file for the given release, which must be 21 or later if it has a pattern switch. */
    static byte[] lower(byte[] classFile, int release) {
        var reader = new ClassReader(withRelease(classFile, release));
        var writer = new ClassWriter(reader, 0);
        reader.accept(new TypeSwitchWidener(writer), 0);
        return writer.toByteArray();
    }

    private static final class TypeSwitchWidener extends ClassVisitor {
        TypeSwitchWidener(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public MethodVisitor visitMethod(int access, String method, String type, String signature, String[] thrown) {
            return new MethodVisitor(api, super.visitMethod(access, method, type, signature, thrown)) {
                @Override
                public void visitInvokeDynamicInsn(String name, String site, Handle bootstrap, Object... arguments) {
                    boolean isTypeSwitch = bootstrap.getOwner().equals("java/lang/runtime/SwitchBootstraps")
                            && bootstrap.getName().equals("typeSwitch");
                    super.visitInvokeDynamicInsn(name, isTypeSwitch ? TYPE_SWITCH : site, bootstrap, arguments);
                }
            };
        }
    }
}
