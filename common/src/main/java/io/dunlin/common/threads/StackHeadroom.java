package io.dunlin.common.threads;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;

/**
 * Provokes a {@link StackOverflowError} before an application's thread changes shared state, instead of halfway through
 * (docs/adr/0079). Thread-safe.
 *
 * <p>The check calls a method whose local variables fill {@link #BYTES}. Compiled, that method has a tiny frame, but
 * HotSpot still touches each page that the interpreter would need after a deoptimization. The check therefore costs a few
 * stores, whereas a recursion would write to the whole range. The method is generated, because its source would have to
 * declare thousands of variables.
 */
public final class StackHeadroom {
    /** This is enough for the interpreted data path, and fits into the smallest stack that HotSpot gives a thread. */
    private static final int BYTES = 24 << 10;

    /** More bytecode than HotSpot inlines. Inlining would move the check to the caller's entry, outside its handlers. */
    private static final int NO_OPERATIONS = 1000;

    /** {@code iload_0, iload_0, idiv, ireturn}. A division can fail, so the compiled method must be able to deoptimize. */
    private static final int DIVIDE_AND_RETURN = 0x1a1a6cac;

    private static final MethodHandle LARGE_FRAME = defineLargeFrame();

    private StackHeadroom() {}

    /** Throws {@link StackOverflowError} unless the current thread can run the data path. Allocation-free. */
    public static void require() {
        try {
            var _ = (int) LARGE_FRAME.invokeExact(1);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("the check of the stack has failed", e);
        }
    }

    /** Returns whether {@link #require} succeeds. */
    public static boolean isAvailable() {
        try {
            require();
            return true;
        } catch (StackOverflowError _) {
            return false;
        }
    }

    private static MethodHandle defineLargeFrame() {
        try {
            MethodHandles.Lookup defined = MethodHandles.lookup().defineHiddenClass(classFile(), true);
            return defined.findStatic(defined.lookupClass(), "enter", MethodType.methodType(int.class, int.class));
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot define the check of the stack", e);
        }
    }

    /** Returns a class with the one method {@code static int enter(int)} (JVMS 4.1). */
    private static byte[] classFile() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        writeShorts(out, 0xcafe, 0xbabe, 0, 69, 8); // The magic number, Java 25, and the constants 1 to 7.
        String name = StackHeadroom.class.getName().replace('.', '/') + "Frame";
        for (String text : List.of(name, "java/lang/Object", "enter", "(I)I", "Code")) {
            out.writeByte(1); // CONSTANT_Utf8
            out.writeUTF(text);
        }
        for (int nameIndex = 1; nameIndex <= 2; nameIndex++) {
            out.writeByte(7); // CONSTANT_Class
            out.writeShort(nameIndex);
        }
        writeShorts(out, 0x10, 6, 7, 0, 0, 1); // ACC_FINAL, this class, its superclass, and only one method.
        writeShorts(out, 0x08, 3, 4, 1, 5); // ACC_STATIC, the name, the descriptor, and the attribute Code.
        int codeLength = NO_OPERATIONS + Integer.BYTES;
        out.writeInt(codeLength + 12);
        writeShorts(out, 2, BYTES / Long.BYTES); // max_stack and max_locals
        out.writeInt(codeLength);
        out.write(new byte[NO_OPERATIONS]);
        out.writeInt(DIVIDE_AND_RETURN);
        writeShorts(out, 0, 0, 0); // There are no exception handlers, and no further attributes.
        return bytes.toByteArray();
    }

    private static void writeShorts(DataOutputStream out, int... values) throws IOException {
        for (int value : values) {
            out.writeShort(value);
        }
    }
}
