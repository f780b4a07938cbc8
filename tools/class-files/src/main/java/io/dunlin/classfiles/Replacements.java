package io.dunlin.classfiles;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** The types and members that are marked with the agent's annotation {@code Replaces}, whose Javadoc has the rules. */
final class Replacements {
    static final String PACKAGE = "io/dunlin/agent/java17/";

    private static final String ANNOTATION = "L" + PACKAGE + "Replaces;";
    private static final String FACTORY = "create";

    /** A JDK class cannot implement an interface of ours, so these interfaces give way to their supertypes. */
    private final Map<String, String> types = new HashMap<>(Map.of(
            "java/util/SequencedCollection", "java/util/Collection",
            "java/util/SequencedSet", "java/util/Set",
            "java/util/SequencedMap", "java/util/Map"));

    private final Map<Member, Handle> members = new HashMap<>();
    private final Set<String> classes = new HashSet<>();
    private final Hierarchy source;
    private final Hierarchy target;

    /** A method or constructor, without its return type, which a subtype may narrow. */
    private record Member(String owner, String name, List<Type> parameters) {}

    Replacements(List<byte[]> classFiles, Hierarchy source, Hierarchy target) {
        this.source = source;
        this.target = target;
        for (byte[] classFile : classFiles) {
            var type = new ClassNode();
            new ClassReader(classFile).accept(type, ClassReader.SKIP_CODE);
            classes.add(type.name);
            replacedBy(type.invisibleAnnotations).forEach(old -> types.put(old.getInternalName(), type.name));
            for (MethodNode method : type.methods) {
                var handle = new Handle(Opcodes.H_INVOKESTATIC, type.name, method.name, method.desc, false);
                replacedBy(method.invisibleAnnotations).forEach(owner -> members.put(member(owner, method), handle));
            }
        }
    }

    private static List<Type> replacedBy(@Nullable List<AnnotationNode> annotations) {
        return annotations == null
                ? List.of()
                : annotations.stream()
                        .filter(annotation -> annotation.desc.equals(ANNOTATION))
                        .flatMap(annotation -> ((List<?>) annotation.values.get(1)).stream())
                        .map(Type.class::cast)
                        .toList();
    }

    private static Member member(Type owner, MethodNode replacement) {
        List<Type> parameters = Arrays.asList(Type.getArgumentTypes(replacement.desc));
        if (replacement.name.equals(FACTORY)) {
            return new Member(owner.getInternalName(), "<init>", parameters);
        }
        int receivers = parameters.indexOf(owner) == 0 ? 1 : 0;
        return new Member(owner.getInternalName(), replacement.name, parameters.subList(receivers, parameters.size()));
    }

    /** Returns the internal name of the type's replacement, or the given name if it has none. */
    String ofType(String type) {
        return types.getOrDefault(type, type);
    }

    /** Returns whether the type is one of the replacements, none of which is an interface. */
    boolean contains(String type) {
        return classes.contains(type);
    }

    /** Returns the static method that replaces a call. */
    Optional<Handle> ofCall(String owner, String name, String descriptor) {
        List<Type> parameters = Arrays.asList(Type.getArgumentTypes(descriptor));
        for (String type : name.equals("<init>") ? Set.of(owner) : source.ancestorsOf(owner)) {
            Handle replacement = members.get(new Member(type, name, parameters));
            // Deque.getFirst, for example, is older than the method of its supertype, and needs no replacement.
            if (replacement != null && (type.equals(owner) || !target.has(owner, name, descriptor))) {
                return Optional.of(replacement);
            }
        }
        return Optional.empty();
    }
}
