package io.dunlin.agent.patch.bytecode;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads class files, and inserts code into their methods. A method keeps its stack map frames, because computing new ones
 * would need classes that may not be loaded yet.
 */
public final class ClassFiles {
    private static final ClassFile FORMAT = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

    /** Code to insert into one method. It must leave the method's own stack map frames valid. */
    public interface Insertion {
        /** Inserts code on entry, and returns the frames of its branch targets. */
        default List<StackMapFrameInfo> onEntry(CodeBuilder code) {
            return List.of();
        }

        default void before(CodeBuilder code, CodeElement element) {}

        default void after(CodeBuilder code, CodeElement element) {}
    }

    private ClassFiles() {}

    public static ClassModel parse(byte[] classFile) {
        return FORMAT.parse(classFile);
    }

    /** Returns the name of a class, with dots. */
    public static String nameOf(ClassModel type) {
        return type.thisClass().asInternalName().replace('/', '.');
    }

    /** Returns the class file with the insertions. The other methods are copied byte for byte. */
    public static byte[] insert(ClassModel type, Map<MethodModel, List<Insertion>> insertions) {
        return FORMAT.transformClass(type, (members, member) -> {
            if (member instanceof MethodModel method && insertions.containsKey(method)) {
                members.transformMethod(method, (parts, part) -> {
                    if (part instanceof CodeModel code) {
                        parts.transformCode(code, new Inserter(code, insertions.get(method)));
                    } else {
                        parts.with(part);
                    }
                });
            } else {
                members.with(member);
            }
        });
    }

    private record Inserter(CodeModel original, List<Insertion> insertions, List<StackMapFrameInfo> frames)
            implements CodeTransform {
        Inserter(CodeModel original, List<Insertion> insertions) {
            this(original, insertions, new ArrayList<>());
        }

        /** Starts over, because the JDK writes a method again if one of its jumps needs a longer form. */
        @Override
        public void atStart(CodeBuilder code) {
            frames.clear();
            for (Insertion insertion : insertions) {
                frames.addAll(insertion.onEntry(code));
            }
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            for (Insertion insertion : insertions) {
                insertion.before(code, element);
            }
            code.with(element);
            for (Insertion insertion : insertions) {
                insertion.after(code, element);
            }
        }

        @Override
        public void atEnd(CodeBuilder code) {
            original.findAttribute(Attributes.stackMapTable()).ifPresent(table -> frames.addAll(table.entries()));
            if (!frames.isEmpty()) {
                code.with(StackMapTableAttribute.of(frames));
            }
        }
    }
}
