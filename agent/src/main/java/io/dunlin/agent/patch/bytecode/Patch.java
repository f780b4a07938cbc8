package io.dunlin.agent.patch.bytecode;

import java.util.List;

/**
 * A place in a method at which a {@link Hook} is called. A method is written as its class, name and descriptor, after the
 * word {@code static} if it has no receiver: {@code static java.net.InetAddress.getLocalHost()Ljava/net/InetAddress;}. It
 * cannot be a constructor, native or abstract.
 *
 * <p>A signature identifies a public method, whose purpose is specified. It does not identify a private one,
 * whose work a later JDK may move to another overload. A patch therefore also states which members its method {@linkplain
 * #using uses}, and which methods it is {@linkplain #calledBy called by}. Both are written without a descriptor, as in
 * {@code java.net.InetAddress.cache}.
 *
 * @param method the method that is changed
 * @param position where in the method the hook is called
 * @param callee for {@link Position#AFTER_CALL}, the called method; otherwise empty
 * @param uses the fields and methods that the method's code must refer to
 * @param callers the methods that must call exactly this overload
 */
public record Patch(String method, Position position, String callee, List<String> uses, List<String> callers) {
    static final String STATIC = "static ";

    /** Where a hook is called. */
    public enum Position {
        BEFORE,
        AFTER,
        AFTER_CALL
    }

    public Patch {
        int parameters = method.indexOf('(');
        if (parameters < 0 || method.lastIndexOf('.', parameters) < 0 || method.contains("<")) {
            throw new IllegalArgumentException("invalid method \"" + method + "\": expected a form like a.B.c(I)V");
        }
    }

    /** Calls the hook on entry. If it returns a value, the method returns that value without running its own code. */
    public static Patch before(String method) {
        return new Patch(method, Position.BEFORE, "", List.of(), List.of());
    }

    /** Lets the hook replace the object that the method returns. The hook sees the parameters' current values. */
    public static Patch after(String method) {
        return new Patch(method, Position.AFTER, "", List.of(), List.of());
    }

    /** Lets the hook replace the object that the method receives from each of its calls to {@code callee}. */
    public static Patch afterCall(String method, String callee) {
        return new Patch(method, Position.AFTER_CALL, callee, List.of(), List.of());
    }

    /** Returns a patch that fails unless the method refers to all of these fields and methods. */
    public Patch using(String... members) {
        return new Patch(method, position, callee, List.of(members), callers);
    }

    /** Returns a patch that fails unless each of these methods, in one of its overloads, calls the patched method. */
    public Patch calledBy(String... methods) {
        return new Patch(method, position, callee, uses, List.of(methods));
    }

    String className() {
        return classOf(method.substring(method.startsWith(STATIC) ? STATIC.length() : 0, method.indexOf('(')));
    }

    static String classOf(String member) {
        return member.substring(0, member.lastIndexOf('.'));
    }

    // The generated equals and hashCode would cost tens of milliseconds to link in a JVM that has just started.
    @Override
    public boolean equals(Object other) {
        return other instanceof Patch that
                && method.equals(that.method)
                && position == that.position
                && callee.equals(that.callee);
    }

    @Override
    public int hashCode() {
        return method.hashCode();
    }
}
