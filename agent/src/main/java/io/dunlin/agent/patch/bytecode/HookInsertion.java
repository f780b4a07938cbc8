package io.dunlin.agent.patch.bytecode;

import static java.lang.constant.ConstantDescs.CD_Object;

import io.dunlin.agent.patch.bytecode.Patch.Position;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;

/** Rewrites the code of one method for one patch. */
final class HookInsertion implements CodeTransform {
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
            values.add(CD_Object);
        }
        values.addAll(method.methodTypeSymbol().parameterList());
    }

    /** Returns whether the method had a place for the hook. */
    boolean inserted() {
        return inserted;
    }

    @Override
    public void atStart(CodeBuilder code) {
        if (patch.position() != Position.BEFORE) {
            return;
        }
        Label unanswered = code.newLabel();
        loadValues(code, 0);
        callHook(code, unanswered);
        convert(code, returnType);
        code.return_(TypeKind.from(returnType));
        code.labelBinding(unanswered).pop();
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
        if (patch.position() == Position.AFTER
                && element instanceof ReturnInstruction exit
                && exit.opcode() == Opcode.ARETURN) {
            replaceResult(code, returnType);
        }
        code.with(element);
        if (patch.position() == Position.AFTER_CALL
                && element instanceof InvokeInstruction call
                && call.name().equalsString(patch.callee())
                && !call.typeSymbol().returnType().isPrimitive()) {
            replaceResult(code, call.typeSymbol().returnType());
        }
    }

    /** Passes the object on top of the operand stack to the hook, and replaces it if the hook answers. */
    private void replaceResult(CodeBuilder code, ClassDesc type) {
        int result = code.allocateLocal(TypeKind.REFERENCE);
        Label unanswered = code.newLabel();
        Label end = code.newLabel();
        code.checkcast(type).astore(result);
        loadValues(code, 1);
        code.dup().loadConstant(values.size()).aload(result).aastore();
        callHook(code, unanswered);
        code.checkcast(type).goto_(end);
        code.labelBinding(unanswered).pop().aload(result);
        code.labelBinding(end);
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

    private void callHook(CodeBuilder code, Label unanswered) {
        HookClass.emitCall(code, hookClass);
        code.dup().ifnull(unanswered);
        inserted = true;
    }

    private static void convert(CodeBuilder code, ClassDesc type) {
        if (!type.isPrimitive()) {
            code.checkcast(type);
        } else if (TypeKind.from(type) != TypeKind.VOID) {
            code.checkcast(wrapper(type))
                    .invokevirtual(wrapper(type), type.displayName() + "Value", MethodTypeDesc.of(type));
        }
    }

    private static ClassDesc wrapper(ClassDesc primitive) {
        Class<?> type = Class.forPrimitiveName(primitive.displayName());
        return ClassDesc.of(MethodType.methodType(type).wrap().returnType().getName());
    }
}
