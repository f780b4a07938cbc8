package io.dunlin.agent.patch.bytecode;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

/**
 * Reads and rewrites class files of any version.
 *
 * <p>ASM rejects a version that is newer than itself, although it reads all versions in the same way. It is therefore shown
 * a copy with an old version. Methods that a visitor does not change, and attributes that ASM does not know, are copied byte
 * for byte, and a new kind of constant or instruction still causes an exception.
 */
public final class ClassFiles {
    private static final int VERSION_OFFSET = 4;
    private static final int VERSION_BYTES = 4;
    private static final byte[] KNOWN_VERSION = {0, 0, 0, Opcodes.V17};

    /** Changes the parts of a class on their way to the writer. It must keep the stack map frames correct. */
    public abstract static class Rewriter extends ClassVisitor {
        protected Rewriter() {
            super(Opcodes.ASM9);
        }

        /** Returns the changed class file, which has the version of the original. */
        public final byte[] rewrite(byte[] classFile) {
            ClassReader reader = reader(classFile);
            ClassWriter writer = new ClassWriter(reader, 0);
            cv = writer;
            reader.accept(this, 0);
            byte[] rewritten = writer.toByteArray();
            System.arraycopy(classFile, VERSION_OFFSET, rewritten, VERSION_OFFSET, VERSION_BYTES);
            return rewritten;
        }
    }

    private ClassFiles() {}

    public static ClassReader reader(byte[] classFile) {
        byte[] copy = classFile.clone();
        System.arraycopy(KNOWN_VERSION, 0, copy, VERSION_OFFSET, VERSION_BYTES);
        return new ClassReader(copy);
    }
}
