package io.dunlin.compatibility.api;

import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines which types, and which uses of them, are available to programs outside the modules.
 *
 * @param hidden the modules' packages that are not exported
 */
record VisibleTypes(Set<String> hidden) {
    boolean isVisible(Class<?> type) {
        if (hidden.contains(type.getPackageName()) || type.isAnonymousClass() || type.isLocalClass()) {
            return false;
        }
        Class<?> outer = type.getDeclaringClass();
        return (Modifier.isPublic(type.getModifiers())
                        || Modifier.isProtected(type.getModifiers()) && outer != null && isExtensible(outer))
                && (outer == null || isVisible(outer));
    }

    /**
     * Returns whether a program can switch exhaustively over the type, which requires all permitted subtypes to be
     * visible.
     */
    boolean isSealedWithVisibleSubtypes(Class<?> type) {
        return type.isSealed() && Stream.of(type.getPermittedSubclasses()).allMatch(this::isVisible);
    }

    /** Returns whether programs can declare subtypes of the type. */
    static boolean isExtensible(Class<?> type) {
        boolean isOpen = !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum();
        return isOpen
                && (type.isInterface()
                        ? !type.isAnnotation()
                        : Stream.of(type.getDeclaredConstructors()).anyMatch(each -> isInherited(each.getModifiers())));
    }

    static boolean isInstantiable(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers())
                && Stream.of(type.getDeclaredConstructors())
                        .map(Constructor::getModifiers)
                        .anyMatch(Modifier::isPublic);
    }

    static boolean isInherited(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    static boolean isStatic(int modifiers) {
        return Modifier.isStatic(modifiers);
    }

    /** Returns the direct supertypes. */
    static List<Type> parents(Class<?> type) {
        var parents = new ArrayList<Type>();
        if (type.getGenericSuperclass() != null) {
            parents.add(type.getGenericSuperclass());
        }
        parents.addAll(List.of(type.getGenericInterfaces()));
        return parents;
    }

    /**
     * Returns the type, its superclasses, and then their interfaces. If several declare a method, the first one takes
     * precedence.
     */
    static List<Class<?>> lineage(Class<?> type) {
        var lineage = new ArrayList<Class<?>>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            lineage.add(each);
        }
        var interfaces = new LinkedHashSet<Class<?>>();
        lineage.forEach(each -> addInterfaces(each, interfaces));
        lineage.addAll(interfaces);
        if (type.isInterface()) {
            lineage.add(Object.class); // every implementation inherits the methods of Object
        }
        return lineage;
    }

    private static void addInterfaces(Class<?> type, Set<Class<?>> found) {
        found.addAll(List.of(type.getInterfaces()));
        for (Class<?> each : type.getInterfaces()) {
            addInterfaces(each, found);
        }
    }
}
