package io.dunlin.cli;

import java.lang.reflect.Proxy;

/**
 * Installs signal handlers.
 *
 * <p>The JDK has no supported API for signal handlers, and keeps {@code sun.misc.Signal} in module jdk.unsupported
 * until a replacement exists (JEP 260). That class is called by reflection, because direct use causes a compiler
 * warning that cannot be suppressed.
 */
final class Signals {
    private Signals() {}

    /**
     * Runs {@code action} on a new platform thread each time the signal arrives.
     *
     * @param name the signal's name without "SIG"
     * @return false if this JVM does not allow a handler for the signal, as with {@code -Xrs} or on Windows
     */
    static boolean handle(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxyHandler = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getDeclaringClass() == Object.class) {
                            return method.invoke(action, arguments);
                        }
                        action.run();
                        return null;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), proxyHandler);
            return true;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }
}
