package io.dunlin.classfiles;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * What linking needs to know about a class.
 *
 * @param supertypes the internal names of the superclass and the direct interfaces
 * @param members the name and descriptor of each declared field and method. A signature polymorphic method, such as
 *     {@code MethodHandle.invokeExact}, has only its name
 */
record TypeInfo(List<String> supertypes, Set<String> members) {
    private static final int SIGNATURE_POLYMORPHIC = Opcodes.ACC_NATIVE | Opcodes.ACC_VARARGS;

    static TypeInfo read(byte[] classFile) {
        var type = new ClassNode();
        // The version is irrelevant here, and ASM rejects one that is newer than itself.
        new ClassReader(Lowering.withRelease(classFile, 17)).accept(type, ClassReader.SKIP_CODE);
        var members = new HashSet<String>();
        type.fields.forEach(field -> members.add(field.name + field.desc));
        for (MethodNode method : type.methods) {
            boolean isPolymorphic = (method.access & SIGNATURE_POLYMORPHIC) == SIGNATURE_POLYMORPHIC;
            members.add(isPolymorphic ? method.name : method.name + method.desc);
        }
        return new TypeInfo(supertypesOf(type), members);
    }

    static List<String> supertypesOf(ClassNode type) {
        var supertypes = new ArrayList<>(type.interfaces);
        if (type.superName != null) {
            supertypes.add(0, type.superName);
        }
        return supertypes;
    }

    boolean declares(String name, String descriptor) {
        return members.contains(name + descriptor) || members.contains(name);
    }
}
