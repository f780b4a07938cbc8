package io.dunlin.agent.patch.bytecode;

import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One rewriting of one class file. It applies every patch of that class and checks what the patches state, or fails. */
public final class ClassPatch {
    private final String className;
    private final List<Patch> patches;
    private final ClassDesc hookClass;
    private final Map<Patch, HookInsertion> insertions = new HashMap<>();

    /** What the original code of each patched method and each stated caller refers to. */
    private final Map<String, Set<String>> references = new HashMap<>();

    private ClassPatch(String className, List<Patch> patches, String hookClass) {
        this.className = className;
        this.patches = patches;
        this.hookClass = ClassDesc.ofInternalName(hookClass);
    }

    /**
     * Returns the patched class file.
     *
     * @param patches the patches of all classes; the position of each is the index of its hook
     * @param hookClass the name of the {@link HookClass} in the JVM's internal form
     * @throws IllegalArgumentException if this class is not what a patch expects
     */
    public static byte[] apply(byte[] classFile, List<Patch> patches, String hookClass) {
        ClassModel type = ClassFiles.parse(classFile);
        String className = ClassFiles.nameOf(type);
        ClassPatch rewriter = new ClassPatch(className, patches, hookClass);
        Map<MethodModel, List<ClassFiles.Insertion>> byMethod = new HashMap<>();
        for (MethodModel method : type.methods()) {
            List<ClassFiles.Insertion> insertions = rewriter.inspect(method);
            if (!insertions.isEmpty()) {
                byMethod.put(method, insertions);
            }
        }
        byte[] patched = ClassFiles.insert(type, byMethod);
        for (Patch patch : patches) {
            if (patch.className().equals(className)) {
                rewriter.verifyMethod(patch);
            }
            rewriter.verifyCallers(patch);
        }
        return patched;
    }

    /** Describes why a class could not be patched, for a message to the user. */
    public static String describe(String className, Throwable failure) {
        return "class " + className + " cannot be patched: "
                + (failure instanceof IllegalArgumentException && failure.getMessage() != null
                        ? failure.getMessage()
                        : failure);
    }

    /** Returns the insertions for a method, and notes what it refers to if a patch states that. */
    private List<ClassFiles.Insertion> inspect(MethodModel model) {
        if (model.flags().has(AccessFlag.NATIVE) || model.flags().has(AccessFlag.ABSTRACT)) {
            return List.of();
        }
        String member = className + "." + model.methodName().stringValue();
        String method = References.method(
                model.flags().has(AccessFlag.STATIC), member, model.methodType().stringValue());
        var own = new ArrayList<ClassFiles.Insertion>();
        boolean isCaller = false;
        for (int index = 0; index < patches.size(); index++) {
            Patch patch = patches.get(index);
            if (patch.method().equals(method)) {
                var insertion = new HookInsertion(patch, model, hookClass, index);
                insertions.put(patch, insertion);
                own.add(insertion);
            }
            isCaller |= patch.callers().contains(member);
        }
        if (!own.isEmpty()) {
            referencesOf(method).addAll(References.in(model));
        }
        if (isCaller) {
            referencesOf(member).addAll(References.in(model));
        }
        return List.copyOf(own);
    }

    private Set<String> referencesOf(String code) {
        return references.computeIfAbsent(code, _ -> new HashSet<>());
    }

    private void verifyMethod(Patch patch) {
        HookInsertion insertion = insertions.get(patch);
        if (insertion == null) {
            throw new IllegalArgumentException(patch.method() + " is missing or has no bytecode");
        }
        if (!insertion.inserted()) {
            String expected = patch.callee().isEmpty() ? "return an object" : "get an object from " + patch.callee();
            throw new IllegalArgumentException(patch.method() + " does not " + expected);
        }
        for (String member : patch.uses()) {
            if (!referencesOf(patch.method()).contains(member)) {
                throw new IllegalArgumentException(patch.method() + " does not use " + member);
            }
        }
    }

    private void verifyCallers(Patch patch) {
        for (String caller : patch.callers()) {
            if (Patch.classOf(caller).equals(className) && !referencesOf(caller).contains(patch.method())) {
                throw new IllegalArgumentException(caller + " does not call " + patch.method());
            }
        }
    }
}
