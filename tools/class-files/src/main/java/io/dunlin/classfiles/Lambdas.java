package io.dunlin.classfiles;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Moves the lambdas and method references of one package into {@link LambdaGroup}s. */
final class Lambdas {
    private record Kind(Type implemented, Method method) {}

    private final String packagePrefix;
    private final Map<String, ClassNode> classes;
    private final Map<Kind, LambdaGroup> groups = new LinkedHashMap<>();
    private final Set<String> names = new HashSet<>();

    /**
     * Starts without groups.
     *
     * @param packagePrefix the package's internal name, with a final slash
     * @param classes the classes of all packages, by internal name
     */
    Lambdas(String packagePrefix, Map<String, ClassNode> classes) {
        this.packagePrefix = packagePrefix;
        this.classes = classes;
    }

    Collection<LambdaGroup> groups() {
        return groups.values();
    }

    /** Makes a class of this package use the groups, and returns whether it has changed. */
    boolean extractFrom(ClassNode host) {
        boolean isChanged = false;
        for (MethodNode method : List.copyOf(host.methods)) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction instanceof InvokeDynamicInsnNode site && isReplaceable(site)) {
                    method.instructions.insert(site, replace(host, site));
                    method.instructions.remove(site);
                    isChanged = true;
                }
            }
        }
        return isChanged;
    }

    /** A lambda that is serializable, or has several interfaces, has another bootstrap method and stays as it is. */
    private boolean isReplaceable(InvokeDynamicInsnNode site) {
        return site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                && site.bsm.getName().equals("metafactory")
                && ((Handle) site.bsmArgs[1]).getTag() != Opcodes.H_INVOKESPECIAL
                && !isInitializedWithImplementations(
                        Type.getReturnType(site.desc).getInternalName());
    }

    private InsnList replace(ClassNode host, InvokeDynamicInsnNode site) {
        var method = new Method(site.name, ((Type) site.bsmArgs[0]).getDescriptor());
        var lambda =
                new Lambda(List.of(Type.getArgumentTypes(site.desc)), (Handle) site.bsmArgs[1], (Type) site.bsmArgs[2]);
        LambdaGroup group = groups.computeIfAbsent(new Kind(Type.getReturnType(site.desc), method), this::newGroup);
        return group.add(accessible(lambda, host));
    }

    /** Names a group after its interface, so that the name in the list of start classes survives other changes. */
    private LambdaGroup newGroup(Kind kind) {
        String name = packagePrefix + "Lambdas$"
                + kind.implemented().getInternalName().replaceFirst(".*[/$]", "");
        while (classes.containsKey(name) || !names.add(name)) {
            name += "$";
        }
        return new LambdaGroup(name, kind.implemented(), kind.method());
    }

    /**
     * Returns whether initializing a group would run a static initializer of its interface (JVMS 5.5). That initializer may
     * use the group itself, and would then find its constants unset, or deadlock with another thread.
     */
    private boolean isInitializedWithImplementations(String name) {
        ClassNode type = classes.get(name);
        if (type == null) {
            return false;
        }
        boolean hasInitializer = type.methods.stream().anyMatch(method -> method.name.equals("<clinit>"));
        boolean hasDefaults = type.methods.stream()
                .anyMatch(method -> (method.access & (Opcodes.ACC_STATIC | Opcodes.ACC_ABSTRACT)) == 0);
        return (hasInitializer && hasDefaults)
                || type.interfaces.stream().anyMatch(this::isInitializedWithImplementations);
    }

    /** Lets the group call a private target. No class but the host changes. */
    private Lambda accessible(Lambda lambda, ClassNode host) {
        Handle target = lambda.target();
        ClassNode owner = classes.get(target.getOwner());
        if (owner == null) {
            return lambda;
        }
        for (MethodNode method : owner.methods) {
            if (method.name.equals(target.getName()) && method.desc.equals(target.getDesc())) {
                if ((method.access & Opcodes.ACC_SYNTHETIC) != 0
                        && owner.equals(host)
                        && !isOverridable(host, method)) {
                    method.access = method.access & ~Opcodes.ACC_PRIVATE | packageAccess(host);
                } else if ((method.access & Opcodes.ACC_PRIVATE) != 0) {
                    return new Lambda(lambda.captured(), addAccessor(lambda, host), lambda.dynamicType());
                }
            }
        }
        return lambda;
    }

    private static boolean isOverridable(ClassNode owner, MethodNode method) {
        return (method.access & Opcodes.ACC_STATIC) == 0 && (owner.access & Opcodes.ACC_FINAL) == 0;
    }

    /**
     * An instance method of the host gets an accessor that is not static either. A static one would wait until the host
     * is initialized, even if the initializer waits for the lambda.
     */
    private static Handle addAccessor(Lambda lambda, ClassNode host) {
        Handle target = lambda.target();
        boolean hasThis = lambda.hasReceiver() && target.getOwner().equals(host.name);
        int access = (hasThis ? 0 : Opcodes.ACC_STATIC) | Opcodes.ACC_SYNTHETIC | packageAccess(host);
        // The host's name keeps the accessor of a subtype from overriding this one.
        String name = "access$" + host.methods.size() + "$" + host.name.replace('/', '$');
        String descriptor = hasThis ? target.getDesc() : lambda.targetType().getDescriptor();
        var code = new GeneratorAdapter(access, new Method(name, descriptor), null, null, host);
        lambda.writeCall(code, () -> {
            if (hasThis) {
                code.loadThis();
            }
            code.loadArgs();
        });
        code.returnValue();
        code.endMethod();
        return new Handle(
                hasThis ? target.getTag() : Opcodes.H_INVOKESTATIC, host.name, name, descriptor, isInterface(host));
    }

    /** The methods of an interface are either private or public. */
    private static int packageAccess(ClassNode host) {
        return isInterface(host) ? Opcodes.ACC_PUBLIC : 0;
    }

    private static boolean isInterface(ClassNode type) {
        return (type.access & Opcodes.ACC_INTERFACE) != 0;
    }
}
