package io.dunlin.agent.patch.bytecode;

import static java.lang.constant.ConstantDescs.CD_Boolean;
import static java.lang.constant.ConstantDescs.CD_Byte;
import static java.lang.constant.ConstantDescs.CD_Character;
import static java.lang.constant.ConstantDescs.CD_Double;
import static java.lang.constant.ConstantDescs.CD_Float;
import static java.lang.constant.ConstantDescs.CD_Integer;
import static java.lang.constant.ConstantDescs.CD_Long;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_Short;
import static java.lang.constant.ConstantDescs.CD_void;

import io.dunlin.agent.patch.bytecode.Patch.Position;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.SimpleVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.VerificationTypeInfo;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;

/**
 * Inserts the calls of one patch's hook into its method. The new code has no local variables, and branches only on entry,
 * where the types are those of the signature.
 */
final class HookInsertion implements ClassFiles.Insertion {
    private final Patch patch;
    private final ClassDesc hookClass;
    private final int index;
    private final ClassDesc returnType;

    /** The types of the receiver and the parameters, in the order of their local variables. */
    private final List<ClassDesc> values = new ArrayList<>();

    private boolean inserted;

    HookInsertion(Patch patch, MethodModel method, ClassDesc hookClass, int index) {
        this.patch = patch;
        this.hookClass = hookClass;
        this.index = index;
        this.returnType = method.methodTypeSymbol().returnType();
        if (!method.flags().has(AccessFlag.STATIC)) {
            values.add(method.parent().orElseThrow().thisClass().asSymbol());
        }
        values.addAll(method.methodTypeSymbol().parameterList());
    }

    /** Returns whether the method had a place for the hook. */
    boolean inserted() {
        return inserted;
    }

    @Override
    public List<StackMapFrameInfo> onEntry(CodeBuilder code) {
        if (patch.position() != Position.BEFORE) {
            return List.of();
        }
        Label unanswered = code.newLabel();
        loadValues(code, 0);
        HookClass.emitCall(code, hookClass);
        code.dup().ifnull(unanswered);
        convert(code, returnType);
        code.return_(TypeKind.from(returnType)).labelBinding(unanswered).pop();
        inserted = true;

        var locals = new ArrayList<VerificationTypeInfo>();
        for (ClassDesc type : values) {
            locals.add(verificationType(type));
        }
        return List.of(StackMapFrameInfo.of(unanswered, locals, List.of(verificationType(CD_Object))));
    }

    @Override
    public void before(CodeBuilder code, CodeElement element) {
        if (patch.position() == Position.AFTER
                && element instanceof ReturnInstruction exit
                && exit.opcode() == Opcode.ARETURN) {
            replaceResult(code, returnType);
        }
    }

    @Override
    public void after(CodeBuilder code, CodeElement element) {
        if (patch.position() == Position.AFTER_CALL
                && element instanceof InvokeInstruction call
                && patch.callee().equals(References.member(call.method()))
                && !call.typeSymbol().returnType().isPrimitive()) {
            replaceResult(code, call.typeSymbol().returnType());
        }
    }

    /** Passes the object on top of the operand stack to the hook, and replaces it if the hook answers. */
    private void replaceResult(CodeBuilder code, ClassDesc type) {
        loadValues(code, 1);
        HookClass.emitReplace(code, hookClass);
        convert(code, type);
        inserted = true;
    }

    /** Pushes the hook's index and the array of values, which has room for {@code spare} more. */
    private void loadValues(CodeBuilder code, int spare) {
        code.loadConstant(index).loadConstant(values.size() + spare).anewarray(CD_Object);
        int slot = 0;
        for (int i = 0; i < values.size(); i++) {
            ClassDesc type = values.get(i);
            TypeKind kind = TypeKind.from(type);
            code.dup().loadConstant(i).loadLocal(kind, slot);
            if (type.isPrimitive()) {
                code.invokestatic(wrapper(type), "valueOf", MethodTypeDesc.of(wrapper(type), type));
            }
            code.aastore();
            slot += kind.slotSize();
        }
    }

    private static void convert(CodeBuilder code, ClassDesc type) {
        if (!type.isPrimitive()) {
            code.checkcast(type);
        } else if (!type.equals(CD_void)) {
            code.checkcast(wrapper(type))
                    .invokevirtual(wrapper(type), type.displayName() + "Value", MethodTypeDesc.of(type));
        }
    }

    private static VerificationTypeInfo verificationType(ClassDesc type) {
        return switch (TypeKind.from(type)) {
            case REFERENCE -> ObjectVerificationTypeInfo.of(type);
            case LONG -> SimpleVerificationTypeInfo.LONG;
            case FLOAT -> SimpleVerificationTypeInfo.FLOAT;
            case DOUBLE -> SimpleVerificationTypeInfo.DOUBLE;
            default -> SimpleVerificationTypeInfo.INTEGER;
        };
    }

    private static ClassDesc wrapper(ClassDesc primitive) {
        return switch (TypeKind.from(primitive)) {
            case BOOLEAN -> CD_Boolean;
            case CHAR -> CD_Character;
            case BYTE -> CD_Byte;
            case SHORT -> CD_Short;
            case INT -> CD_Integer;
            case FLOAT -> CD_Float;
            case LONG -> CD_Long;
            case DOUBLE -> CD_Double;
            case REFERENCE, VOID -> throw new IllegalArgumentException(primitive + " has no wrapper class");
        };
    }
}
