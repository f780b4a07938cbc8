package io.dunlin.compatibility.api;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Executable;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Formats types as text. A type variable is identified by its position, so that renaming it is not a change. */
final class TypeText {
    private TypeText() {}

    static String of(Type type) {
        return switch (type) {
            case Class<?> plain -> plain.getTypeName();
            case ParameterizedType generic ->
                of(generic.getRawType()) + "<" + all(generic.getActualTypeArguments()) + ">";
            case TypeVariable<?> variable -> of(variable);
            case GenericArrayType array -> of(array.getGenericComponentType()) + "[]";
            case WildcardType wildcard ->
                wildcard.getLowerBounds().length > 0
                        ? "? super " + all(wildcard.getLowerBounds())
                        : "? extends " + all(wildcard.getUpperBounds());
            default -> throw new IllegalArgumentException("unknown kind of type: " + type);
        };
    }

    private static String of(TypeVariable<?> variable) {
        GenericDeclaration owner = variable.getGenericDeclaration();
        int place = List.of(owner.getTypeParameters()).indexOf(variable);
        return (owner instanceof Class ? "T" : "M") + place;
    }

    static String all(Type... types) {
        return Stream.of(types).map(TypeText::of).collect(joining(", "));
    }

    /**
     * Returns the type parameters with their bounds, such as {@code <T0 extends java.lang.Object>}, or an empty string
     * if there are none.
     */
    static String parameters(GenericDeclaration owner) {
        String parameters = Stream.of(owner.getTypeParameters())
                .map(variable -> of(variable) + " extends "
                        + Stream.of(variable.getBounds()).map(TypeText::of).collect(joining(" & ")))
                .collect(joining(", "));
        return parameters.isEmpty() ? "" : "<" + parameters + ">";
    }

    /** Returns the generic parameter types, with varargs written as in source code. */
    static String arguments(Executable member) {
        String arguments = all(member.getGenericParameterTypes());
        return "(" + (member.isVarArgs() ? arguments.replaceAll("\\[]$", "...") : arguments) + ")";
    }

    /** Returns the checked exceptions. A caller must handle them, and may catch them only while they are declared. */
    static String thrown(Executable member) {
        return Arrays.stream(member.getExceptionTypes())
                .filter(type -> !RuntimeException.class.isAssignableFrom(type) && !Error.class.isAssignableFrom(type))
                .map(Class::getTypeName)
                .sorted()
                .collect(joining(", "));
    }
}
