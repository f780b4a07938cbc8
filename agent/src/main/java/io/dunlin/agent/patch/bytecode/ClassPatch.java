package io.dunlin.agent.patch.bytecode;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.constant.ClassDesc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One rewriting of one class file. It applies every patch of that class, or fails. */
public final class ClassPatch implements ClassTransform {
    private final String className;
    private final List<Patch> patches;
    private final ClassDesc hookClass;
    private final Map<Patch, HookInsertion> insertions = new HashMap<>();

    private ClassPatch(String className, List<Patch> patches, ClassDesc hookClass) {
        this.className = className;
        this.patches = patches;
        this.hookClass = hookClass;
    }

    /**
     * Returns the patched class file.
     *
     * @param patches the patches of all classes; the position of each is the index of its hook
     * @throws IllegalArgumentException if a patch of this class finds no place
     */
    public static byte[] apply(ClassFile files, byte[] classFile, List<Patch> patches, ClassDesc hookClass) {
        ClassModel model = files.parse(classFile);
        String className = model.thisClass().asInternalName().replace('/', '.');
        ClassPatch transform = new ClassPatch(className, patches, hookClass);
        byte[] patched = files.transformClass(model, transform);
        for (Patch patch : patches) {
            if (patch.className().equals(className)) {
                transform.verify(patch);
            }
        }
        return patched;
    }

    /** Describes why a class could not be patched, for a message to the user. */
    public static String describe(String className, Throwable failure) {
        return "class " + className + " cannot be patched: "
                + (failure instanceof IllegalArgumentException ? failure.getMessage() : failure);
    }

    @Override
    public void accept(ClassBuilder type, ClassElement element) {
        if (!(element instanceof MethodModel method) || method.code().isEmpty()) {
            type.with(element);
            return;
        }
        String signature = className + "." + method.methodName().stringValue()
                + method.methodType().stringValue();
        CodeTransform all = null;
        for (int index = 0; index < patches.size(); index++) {
            Patch patch = patches.get(index);
            if (patch.method().equals(signature)) {
                HookInsertion insertion = new HookInsertion(patch, method, hookClass, index);
                insertions.put(patch, insertion);
                all = all == null ? insertion : all.andThen(insertion);
            }
        }
        if (all == null) {
            type.with(method);
        } else {
            type.transformMethod(method, MethodTransform.transformingCode(all));
        }
    }

    private void verify(Patch patch) {
        HookInsertion insertion = insertions.get(patch);
        if (insertion == null) {
            throw new IllegalArgumentException("method " + patch.method() + " is missing or has no bytecode");
        }
        if (!insertion.inserted()) {
            String expected = patch.callee().isEmpty() ? "return an object" : "get an object from " + patch.callee();
            throw new IllegalArgumentException("method " + patch.method() + " does not " + expected);
        }
    }
}
