package io.dunlin.agent.patch.bytecode;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** One rewriting of one class file. It applies every patch of that class and checks what the patches state, or fails. */
public final class ClassPatch extends ClassFiles.Rewriter {
    private final String className;
    private final List<Patch> patches;
    private final String hookClass;
    private final Map<Patch, HookInsertion> insertions = new HashMap<>();

    /** What the original code of each patched method and each stated caller refers to. */
    private final Map<String, Set<String>> references = new HashMap<>();

    private ClassPatch(String className, List<Patch> patches, String hookClass) {
        this.className = className;
        this.patches = patches;
        this.hookClass = hookClass;
    }

    /**
     * Returns the patched class file.
     *
     * @param patches the patches of all classes; the position of each is the index of its hook
     * @param hookClass the name of the {@link HookClass} in the JVM's internal form
     * @throws IllegalArgumentException if this class is not what a patch expects
     */
    public static byte[] apply(byte[] classFile, List<Patch> patches, String hookClass) {
        String className = ClassFiles.reader(classFile).getClassName().replace('/', '.');
        ClassPatch rewriter = new ClassPatch(className, patches, hookClass);
        byte[] patched = rewriter.rewrite(classFile);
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

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String generic, String[] exceptions) {
        MethodVisitor code = super.visitMethod(access, name, descriptor, generic, exceptions);
        if ((access & (Opcodes.ACC_NATIVE | Opcodes.ACC_ABSTRACT)) != 0) {
            return code;
        }
        boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
        String member = References.member(className, name);
        String method = References.method(isStatic, className, name, descriptor);
        boolean isPatched = false;
        boolean isCaller = false;
        for (int index = 0; index < patches.size(); index++) {
            Patch patch = patches.get(index);
            if (patch.method().equals(method)) {
                HookInsertion insertion = new HookInsertion(code, patch, isStatic, descriptor, hookClass, index);
                insertions.put(patch, insertion);
                code = insertion;
                isPatched = true;
            }
            isCaller |= patch.callers().contains(member);
        }
        if (isPatched) {
            code = new References(code, referencesOf(method));
        }
        return isCaller ? new References(code, referencesOf(member)) : code;
    }

    private Set<String> referencesOf(String code) {
        Set<String> found = references.get(code);
        if (found == null) {
            found = new HashSet<>();
            references.put(code, found);
        }
        return found;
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
