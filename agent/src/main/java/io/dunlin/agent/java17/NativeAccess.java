package io.dunlin.agent.java17;

/** Java 17 cannot call native code without JNI, so the node uses the JDK's sockets and cipher. */
public final class NativeAccess {
    private NativeAccess() {}

    @Replaces(Module.class)
    public static boolean isNativeAccessEnabled(Module module) {
        return false;
    }
}
