package io.dunlin.classfiles;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ConstantDynamic;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.AnalyzerAdapter;

/**
 * Finds what a class file needs from the JDK and an older release lacks: a type, a member (even an inherited one), or a
 * supertype, as when an {@code ExecutorService} is passed as an {@code AutoCloseable}. It cannot see reflection, or a
 * conversion that generics have erased. Not thread-safe.
 */
final class Gate {
    private final int release;
    private final Hierarchy source;
    private final Hierarchy target;

    /**
     * One use of something that the release lacks.
     *
     * @param type the internal name of the class that has the use
     * @param member the name of the field or method that has the use, or an empty string for the class's declaration
     * @param descriptor the descriptor of that member
     * @param line the source line, or 0 outside of code
     */
    record Finding(String type, String member, String descriptor, int line, String missing) {
        boolean isIn(String name, String memberType) {
            return member.equals(name) && descriptor.equals(memberType);
        }

        @Override
        public String toString() {
            return dotted(type) + (member.isEmpty() ? "" : "." + member) + (line == 0 ? "" : ", line " + line) + ": "
                    + missing;
        }
    }

    Gate(int sourceRelease, int release, Function<String, Optional<byte[]>> classPath) {
        this.release = release;
        this.source = new Hierarchy(sourceRelease, classPath);
        this.target = new Hierarchy(release, classPath);
    }

    List<Finding> check(byte[] classFile) {
        var reader = new ClassReader(classFile);
        var check = new ClassCheck(reader.getClassName());
        reader.accept(check, ClassReader.EXPAND_FRAMES);
        return List.copyOf(check.findings);
    }

    /** Fails the build if there are any findings. */
    void reject(Collection<Finding> findings, String advice) {
        if (!findings.isEmpty()) {
            throw new IllegalStateException(findings.stream()
                    .map(finding -> "\n  " + finding)
                    .collect(Collectors.joining("", "Java " + release + " lacks what this code uses:", "\n" + advice)));
        }
    }

    private static String dotted(String internalName) {
        return internalName.replace('/', '.');
    }

    private static String parameters(String descriptor) {
        return descriptor.startsWith("(")
                ? Arrays.stream(Type.getArgumentTypes(descriptor))
                        .map(type -> type.getClassName().replaceFirst(".*\\.", ""))
                        .collect(Collectors.joining(", ", "(", ")"))
                : "";
    }

    private final class ClassCheck extends ClassVisitor {
        private final Set<Finding> findings = new LinkedHashSet<>();
        private final String className;
        private String member = "";
        private String memberType = "";
        private int line;

        ClassCheck(String className) {
            super(Opcodes.ASM9);
            this.className = className;
        }

        @Override
        public void visit(
                int version, int access, String name, String signature, @Nullable String parent, String[] interfaces) {
            if (parent != null) {
                checkType(Type.getObjectType(parent));
            }
            Arrays.stream(interfaces).map(Type::getObjectType).forEach(this::checkType);
        }

        @Override
        public @Nullable FieldVisitor visitField(
                int access, String name, String descriptor, String signature, Object value) {
            enter(name, descriptor);
            return null;
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String @Nullable [] thrown) {
            enter(name, descriptor);
            if (thrown != null) {
                Arrays.stream(thrown).map(Type::getObjectType).forEach(this::checkType);
            }
            return new CodeCheck(access, name, descriptor);
        }

        private void enter(String name, String descriptor) {
            member = name;
            memberType = descriptor;
            line = 0;
            checkType(Type.getType(descriptor));
        }

        private void report(String missing) {
            findings.add(new Finding(className, member, memberType, line, missing));
        }

        private void checkType(Type type) {
            if (type.getSort() == Type.METHOD) {
                Arrays.stream(type.getArgumentTypes()).forEach(this::checkType);
                checkType(type.getReturnType());
            } else if (type.getSort() == Type.ARRAY) {
                checkType(type.getElementType());
            } else if (type.getSort() == Type.OBJECT
                    && source.isInJdk(type.getInternalName())
                    && !target.isInJdk(type.getInternalName())) {
                report(type.getClassName());
            }
        }

        private void checkMember(String owner, String name, String descriptor) {
            // The member may be in a class that is absent by design, such as one of an optional library.
            if (!target.has(owner, name, descriptor)
                    && (source.has(owner, name, descriptor) || target.knowsAncestorsOf(owner))) {
                report(dotted(owner) + "." + name + parameters(descriptor));
            } else {
                checkType(Type.getObjectType(owner));
                checkType(Type.getType(descriptor));
            }
        }

        private void checkConstant(Object constant) {
            if (constant instanceof Type type) {
                checkType(type);
            } else if (constant instanceof Handle handle) {
                checkMember(handle.getOwner(), handle.getName(), handle.getDesc());
            } else if (constant instanceof ConstantDynamic dynamic) {
                checkType(Type.getType(dynamic.getDescriptor()));
                checkConstant(dynamic.getBootstrapMethod());
                for (int i = 0; i < dynamic.getBootstrapMethodArgumentCount(); i++) {
                    checkConstant(dynamic.getBootstrapMethodArgument(i));
                }
            }
        }

        /** The superclass tracks the types on the operand stack. */
        private final class CodeCheck extends AnalyzerAdapter {
            private final Type returned;

            CodeCheck(int access, String name, String descriptor) {
                super(Opcodes.ASM9, className, access, name, descriptor, null);
                this.returned = Type.getReturnType(descriptor);
            }

            @Override
            public void visitLineNumber(int number, Label start) {
                line = number;
            }

            @Override
            public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
                if (type != null) {
                    checkType(Type.getObjectType(type));
                }
            }

            @Override
            public void visitInsn(int opcode) {
                if (opcode == Opcodes.ARETURN) {
                    checkOperands(returned);
                }
                super.visitInsn(opcode);
            }

            @Override
            public void visitTypeInsn(int opcode, String type) {
                checkType(Type.getObjectType(type));
                super.visitTypeInsn(opcode, type);
            }

            @Override
            public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
                checkType(Type.getType(descriptor));
                super.visitMultiANewArrayInsn(descriptor, dimensions);
            }

            @Override
            public void visitLdcInsn(Object value) {
                checkConstant(value);
                super.visitLdcInsn(value);
            }

            @Override
            public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
                checkMember(owner, name, descriptor);
                if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
                    checkOperands(Type.getType(descriptor));
                }
                super.visitFieldInsn(opcode, owner, name, descriptor);
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                checkMember(owner, name, descriptor);
                Type[] parameters = Type.getArgumentTypes(descriptor);
                int depth = checkOperands(parameters);
                if (opcode == Opcodes.INVOKEINTERFACE) {
                    checkOperand(depth + 1, Type.getObjectType(owner));
                }
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            }

            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
                checkType(Type.getType(descriptor));
                checkConstant(bootstrap);
                Arrays.stream(arguments).forEach(ClassCheck.this::checkConstant);
                checkOperands(Type.getArgumentTypes(descriptor));
                super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
            }

            /** Checks the values on top of the stack, and returns the number of slots that they take. */
            private int checkOperands(Type... expected) {
                int depth = 0;
                for (int i = expected.length - 1; i >= 0; i--) {
                    depth += expected[i].getSize();
                    checkOperand(depth, expected[i]);
                }
                return depth;
            }

            private void checkOperand(int depth, Type expected) {
                if (stack != null
                        && expected.getSort() == Type.OBJECT
                        && stack.get(stack.size() - depth) instanceof String actual
                        && (target.isInJdk(actual) || !source.isInJdk(actual))
                        && source.ancestorsOf(actual).contains(expected.getInternalName())
                        && !target.ancestorsOf(actual).contains(expected.getInternalName())) {
                    report(dotted(actual) + " as a " + expected.getClassName());
                }
            }
        }
    }
}
