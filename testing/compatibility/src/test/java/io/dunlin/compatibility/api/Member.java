package io.dunlin.compatibility.api;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A constructor, method or field that programs outside the module can use.
 *
 * @param name the signature by which compiled code refers to the member
 * @param details the other properties that matter to a compiler or a subtype
 * @param isOwn whether the type itself, or an inaccessible supertype, declares the member
 * @param isToImplement whether the member is abstract
 */
record Member(String name, List<String> details, boolean isOwn, boolean isToImplement, boolean isEnumConstant) {
    /** Returns all members of a type, including inherited ones. */
    static Collection<Member> all(Class<?> type, VisibleTypes types) throws IOException {
        var members = new LinkedHashMap<String, Member>();
        boolean isExtensible = VisibleTypes.isExtensible(type);
        for (Constructor<?> each : type.getDeclaredConstructors()) {
            if (isUsable(each.getModifiers(), isExtensible)) {
                add(members, constructor(each));
            }
        }
        addMethods(members, type, types, false);
        addMethods(members, type, types, true); // bridge methods count only if no other method has their signature
        for (Class<?> declaring : VisibleTypes.lineage(type)) {
            boolean isOwn = isOwn(declaring, type, types);
            Map<String, String> constants = isOwn ? constants(declaring) : Map.of();
            for (Field each : declaring.getDeclaredFields()) {
                if (isUsable(each.getModifiers(), isExtensible)) {
                    add(members, field(each, isOwn, constants.getOrDefault(each.getName(), "")));
                }
            }
        }
        return members.values();
    }

    private static boolean isOwn(Class<?> declaring, Class<?> type, VisibleTypes types) {
        return declaring == type || !types.isVisible(declaring);
    }

    private static void addMethods(Map<String, Member> members, Class<?> type, VisibleTypes types, boolean bridges) {
        boolean isExtensible = VisibleTypes.isExtensible(type);
        for (Class<?> declaring : VisibleTypes.lineage(type)) {
            for (Method each : declaring.getDeclaredMethods()) {
                boolean isInherited =
                        declaring == type || !declaring.isInterface() || !Modifier.isStatic(each.getModifiers());
                if (each.isBridge() == bridges && isUsable(each.getModifiers(), isExtensible) && isInherited) {
                    add(members, method(each, isOwn(declaring, type, types), isExtensible));
                }
            }
        }
    }

    private static void add(Map<String, Member> members, Member member) {
        members.putIfAbsent(member.name(), member);
    }

    private static boolean isUsable(int modifiers, boolean isExtensible) {
        return Modifier.isPublic(modifiers) || isExtensible && Modifier.isProtected(modifiers);
    }

    private static Member constructor(Constructor<?> constructor) {
        var details = new ArrayList<String>();
        details.add("takes " + TypeText.parameters(constructor) + TypeText.arguments(constructor));
        details.add("throws " + TypeText.thrown(constructor));
        addAccess(details, constructor.getModifiers());
        return new Member("new(" + TypeText.all(constructor.getParameterTypes()) + ")", details, true, false, false);
    }

    private static Member method(Method method, boolean isOwn, boolean isExtensible) {
        int modifiers = method.getModifiers();
        var details = new ArrayList<String>();
        details.add(Modifier.isStatic(modifiers) ? "is static" : "is no static method");
        if (!method.isBridge()) { // bridge methods are invisible to source code
            details.add("is " + TypeText.parameters(method) + TypeText.of(method.getGenericReturnType()) + " "
                    + TypeText.arguments(method));
            details.add("throws " + TypeText.thrown(method));
        }
        addAccess(details, modifiers);
        boolean isAbstract = Modifier.isAbstract(modifiers);
        if (isExtensible && !Modifier.isStatic(modifiers)) {
            if (!Modifier.isFinal(modifiers)) {
                details.add("can be overridden");
            }
            if (!isAbstract) {
                details.add("has a body");
            }
        }
        String name = method.getName() + "(" + TypeText.all(method.getParameterTypes()) + "): "
                + method.getReturnType().getTypeName();
        return new Member(name, details, isOwn, isAbstract, false);
    }

    private static Member field(Field field, boolean isOwn, String constant) {
        int modifiers = field.getModifiers();
        var details = new ArrayList<String>();
        details.add("is " + (Modifier.isStatic(modifiers) ? "static " : "") + TypeText.of(field.getGenericType()));
        addAccess(details, modifiers);
        if (!Modifier.isFinal(modifiers)) {
            details.add("can be set");
        }
        if (!constant.isEmpty()) {
            details.add("is the constant " + constant); // compilers inline constants into programs
        }
        return new Member("field " + field.getName(), details, isOwn, false, field.isEnumConstant());
    }

    private static void addAccess(List<String> details, int modifiers) {
        if (Modifier.isPublic(modifiers)) {
            details.add("is public");
        }
    }

    /**
     * Returns the constant values by field name. They are read from the class file, because reflection would initialize
     * the class.
     */
    private static Map<String, String> constants(Class<?> type) throws IOException {
        var constants = new HashMap<String, String>();
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (in == null) {
                throw new IOException("no class file of " + type);
            }
            ClassFile.of()
                    .parse(in.readAllBytes())
                    .fields()
                    .forEach(field -> field.findAttribute(Attributes.constantValue())
                            .ifPresent(value -> constants.put(
                                    field.fieldName().stringValue(),
                                    String.valueOf(value.constant().constantValue()))));
        }
        return constants;
    }
}
