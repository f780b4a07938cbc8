package io.dunlin.agent.java17;

import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.runtime.SwitchBootstraps;
import org.jspecify.annotations.Nullable;

/** Pattern switches. Java 17 has a preview of their bootstrap method, which rejects enum constants as labels. */
public final class PatternSwitches {
    private PatternSwitches() {}

    /** Thrown if no case of an exhaustive switch applies, or if the accessor of a record throws. */
    @Replaces(MatchException.class)
    public static final class NoMatchException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public NoMatchException(@Nullable String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    @Replaces(SwitchBootstraps.class)
    public static CallSite typeSwitch(MethodHandles.Lookup caller, String name, MethodType type, Object... labels)
            throws ReflectiveOperationException {
        var selectType = MethodType.methodType(int.class, Object[].class, Object.class, int.class);
        MethodHandle select = MethodHandles.lookup().findStatic(PatternSwitches.class, "select", selectType);
        return new ConstantCallSite(select.bindTo(labels).asType(type));
    }

    /** Returns the index of the first label from {@code start} that matches, the number of labels, or -1 for null. */
    static int select(Object[] labels, @Nullable Object value, int start) {
        if (value == null) {
            return -1;
        }
        int index = start;
        while (index < labels.length && !matches(labels[index], value)) {
            index++;
        }
        return index;
    }

    @SuppressWarnings("IfChainToSwitch") // A pattern switch would call this method.
    private static boolean matches(Object label, Object value) {
        if (label instanceof Class<?> type) {
            return type.isInstance(value);
        } else if (label instanceof Enum.EnumDesc<?> wanted) {
            return value instanceof Enum<?> constant
                    && constant.name().equals(wanted.constantName())
                    && constant.getDeclaringClass()
                            .descriptorString()
                            .equals(wanted.constantType().descriptorString());
        } else if (label instanceof Integer wanted) {
            return (value instanceof Number number && number.intValue() == wanted)
                    || (value instanceof Character character && character.charValue() == wanted);
        }
        return label.equals(value);
    }
}
