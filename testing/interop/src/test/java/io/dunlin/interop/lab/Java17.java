package io.dunlin.interop.lab;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** What the programs under test need and Java 17 lacks. They are {@linkplain OlderClasses compiled for the JDK} that runs them. */
public final class Java17 {
    private Java17() {}

    @SuppressWarnings("AddressSelection") // A literal has one address.
    public static InetAddress literal(String address) {
        try {
            return InetAddress.getByName(address);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    public static Thread newDaemon(Runnable task) {
        var thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    }

    public static Thread startDaemon(Runnable task) {
        Thread thread = newDaemon(task);
        thread.start();
        return thread;
    }

    /** Starts a virtual thread, or throws a {@link NoSuchMethodException} on Java 17. */
    public static Thread startVirtual(Runnable task) throws ReflectiveOperationException {
        return (Thread)
                Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, task);
    }

    /** Returns whether the module may call native code. Before Java 22, no public method tells. */
    public static boolean hasNativeAccess(Module module) {
        try {
            return Runtime.version().feature() >= 22
                    && (boolean) Module.class.getMethod("isNativeAccessEnabled").invoke(module);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
