package io.dunlin.agent.patch.bytecode;

/**
 * A place in a method at which a {@link Hook} is called. A method is written as its class, name and descriptor:
 * {@code java.net.InetAddress.getByName(Ljava/lang/String;)Ljava/net/InetAddress;}. It cannot
 * be a constructor, native or abstract.
 *
 * @param method the method that is changed
 * @param position where in the method the hook is called
 * @param callee for {@link Position#AFTER_CALL}, the name of the called method; otherwise empty
 */
public record Patch(String method, Position position, String callee) {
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
        return new Patch(method, Position.BEFORE, "");
    }

    /** Lets the hook replace the object that the method returns. The hook sees the parameters' current values. */
    public static Patch after(String method) {
        return new Patch(method, Position.AFTER, "");
    }

    /** Lets the hook replace the object that the method receives from each of its calls to {@code callee}. */
    public static Patch afterCall(String method, String callee) {
        return new Patch(method, Position.AFTER_CALL, callee);
    }

    String className() {
        return method.substring(0, method.lastIndexOf('.', method.indexOf('(')));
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
