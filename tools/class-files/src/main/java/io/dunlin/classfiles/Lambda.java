package io.dunlin.classfiles;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;

/**
 * A lambda or method reference, in the terms of {@link java.lang.invoke.LambdaMetafactory}.
 *
 * @param captured the types of the captured values, which are the target's first arguments
 * @param target the method or constructor that the lambda calls
 * @param dynamicType the type of the interface's method, with the type arguments of the call site
 */
record Lambda(List<Type> captured, Handle target, Type dynamicType) {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final Type CHARACTER = Type.getType(Character.class);

    static boolean isReference(Type type) {
        return type.getSort() >= Type.ARRAY;
    }

    boolean hasReceiver() {
        return target.getTag() == Opcodes.H_INVOKEVIRTUAL || target.getTag() == Opcodes.H_INVOKEINTERFACE;
    }

    /** Returns the type of a static method that is equivalent to the target. */
    Type targetType() {
        Type owner = Type.getObjectType(target.getOwner());
        var parameters = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        if (hasReceiver()) {
            parameters.add(0, owner);
        }
        Type result = target.getTag() == Opcodes.H_NEWINVOKESPECIAL ? owner : Type.getReturnType(target.getDesc());
        return Type.getMethodType(result, parameters.toArray(Type[]::new));
    }

    /**
     * Writes the implementation of the interface's method.
     *
     * @param loadCaptured pushes the captured value with the given index
     */
    void writeBody(GeneratorAdapter code, IntConsumer loadCaptured) {
        Type[] parameters = targetType().getArgumentTypes();
        writeCall(code, () -> {
            for (int i = 0; i < parameters.length; i++) {
                int argument = i - captured.size();
                if (argument < 0) {
                    loadCaptured.accept(i);
                    convert(code, captured.get(i), parameters[i]);
                } else {
                    Type declared = dynamicType.getArgumentTypes()[argument];
                    code.loadArg(argument);
                    if (isReference(declared) && !declared.equals(parameters[i])) {
                        convert(code, OBJECT, declared); // An unchecked call can pass another type.
                    }
                    convert(code, declared, parameters[i]);
                }
            }
        });
        Type result = targetType().getReturnType();
        // A return instruction discards a result that the interface does not want.
        if (code.getReturnType().getSort() != Type.VOID) {
            convert(code, result, code.getReturnType());
        }
        code.returnValue();
    }

    /** Writes a call of the target, which leaves its result on the stack. */
    void writeCall(GeneratorAdapter code, Runnable loadArguments) {
        if (target.getTag() == Opcodes.H_NEWINVOKESPECIAL) {
            code.newInstance(Type.getObjectType(target.getOwner()));
            code.dup();
        }
        loadArguments.run();
        int opcode = switch (target.getTag()) {
            case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
            case Opcodes.H_INVOKEVIRTUAL -> Opcodes.INVOKEVIRTUAL;
            case Opcodes.H_INVOKEINTERFACE -> Opcodes.INVOKEINTERFACE;
            case Opcodes.H_NEWINVOKESPECIAL -> Opcodes.INVOKESPECIAL;
            default -> throw new IllegalArgumentException("only its own class can call " + target);
        };
        code.visitMethodInsn(opcode, target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
    }

    /** A reference is always cast to the exact type, so that the verifier loads no class to compare two types. */
    private static void convert(GeneratorAdapter code, Type from, Type to) {
        if (isReference(to)) {
            code.valueOf(from); // This boxes only primitives.
            if (!to.equals(OBJECT)) {
                code.checkCast(to);
            }
        } else if (from.equals(CHARACTER)) {
            code.unbox(Type.CHAR_TYPE);
            code.cast(Type.CHAR_TYPE, to);
        } else if (isReference(from)) {
            code.unbox(to);
        } else {
            code.cast(from, to);
        }
    }
}
