package io.dunlin.shortages;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Loads copies of Dunlin's classes that call {@link HeapShortage#onAllocation} wherever they may allocate. */
final class InstrumentingLoader extends ClassLoader {
    /** The JDK's own classes are not instrumented, so a call of one of these methods counts as one allocation. */
    private static final Set<String> ALLOCATING_METHODS = Set.of(
            "add",
            "addAll",
            "addFirst",
            "addLast",
            "allocate",
            "clone",
            "compute",
            "computeIfAbsent",
            "copyOf",
            "iterator",
            "merge",
            "of",
            "offer",
            "put",
            "putAll",
            "putIfAbsent",
            "stream",
            "toList");

    private static final Pattern ALLOCATING_OWNERS =
            Pattern.compile("java/util/\\w+|java/util/(concurrent|stream)/\\w+");

    InstrumentingLoader() {
        super(InstrumentingLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.dunlin.") || name.startsWith(HeapShortage.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        URL file = getResource(name.replace('.', '/') + ".class");
        if (file == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream input = file.openStream()) {
            boolean isTest = file.toString().contains("/test-classes/")
                    || name.matches("io\\.dunlin\\.(testkit|shortages)\\..*");
            byte[] bytes = isTest ? input.readAllBytes() : instrument(input.readAllBytes());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] instrument(byte[] original) {
        var writer = new ClassWriter(0);
        var visitor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                return new Allocations(super.visitMethod(access, name, type, signature, thrown));
            }
        };
        new ClassReader(original).accept(visitor, 0);
        return writer.toByteArray();
    }

    private static final class Allocations extends MethodVisitor {
        Allocations(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        /** The check follows the instruction, because stack map frames refer to the offset of a {@code new}. */
        @Override
        public void visitTypeInsn(int opcode, String type) {
            super.visitTypeInsn(opcode, type);
            checkIf(opcode == Opcodes.NEW || opcode == Opcodes.ANEWARRAY);
        }

        @Override
        public void visitIntInsn(int opcode, int operand) {
            checkIf(opcode == Opcodes.NEWARRAY);
            super.visitIntInsn(opcode, operand);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
            checkIf(Type.getArgumentCount(type) > 0 && Type.getReturnType(type).getSort() == Type.OBJECT);
            super.visitInvokeDynamicInsn(name, type, bootstrap, arguments);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            boolean allocates = ALLOCATING_METHODS.contains(name)
                    && ALLOCATING_OWNERS.matcher(owner).matches();
            checkIf(allocates);
            super.visitMethodInsn(opcode, owner, name, type, isInterface);
            // A hash table grows after it has taken the entry.
            checkIf(allocates && name.matches("add|put") && owner.matches(".*(Map|Set)"));
        }

        private void checkIf(boolean allocates) {
            if (allocates) {
                String hook = Type.getInternalName(HeapShortage.class);
                super.visitMethodInsn(Opcodes.INVOKESTATIC, hook, "onAllocation", "()V", false);
            }
        }
    }
}
