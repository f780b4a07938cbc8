package io.dunlin.agent.java17;

import io.dunlin.agent.log.Console;

/** Reports whether the {@link NativeLinker} works. If not, the node uses the JDK's sockets and cipher. */
public final class NativeAccess {
    private static final boolean IS_WORKING = "Linux".equals(System.getProperty("os.name")) && canCallLibc();

    private NativeAccess() {}

    @Replaces(Module.class)
    public static boolean isNativeAccessEnabled(Module module) {
        return IS_WORKING;
    }

    private static boolean canCallLibc() {
        try {
            return Incubator.callLibc("__errno_location", 0, 0) != 0;
        } catch (RuntimeException | LinkageError e) {
            Console.log(Console.Level.DEBUG, "cannot call native code", e);
            return false;
        }
    }
}
