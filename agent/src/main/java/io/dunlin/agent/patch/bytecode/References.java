package io.dunlin.agent.patch.bytecode;

import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.util.HashSet;
import java.util.Set;

/** Names fields and methods in the forms that a {@link Patch} uses. */
final class References {
    private References() {}

    /** Returns what a method's code refers to. A method appears with and without its descriptor. */
    static Set<String> in(MethodModel method) {
        var found = new HashSet<String>();
        for (CodeElement element : method.code().orElseThrow().elementList()) {
            if (element instanceof FieldInstruction access) {
                found.add(member(access.field()));
            } else if (element instanceof InvokeInstruction call) {
                String member = member(call.method());
                found.add(member);
                found.add(method(
                        call.opcode() == Opcode.INVOKESTATIC,
                        member,
                        call.type().stringValue()));
            }
        }
        return found;
    }

    static String member(MemberRefEntry member) {
        return member.owner().asInternalName().replace('/', '.') + "."
                + member.name().stringValue();
    }

    static String method(boolean isStatic, String member, String descriptor) {
        return (isStatic ? Patch.STATIC : "") + member + descriptor;
    }
}
