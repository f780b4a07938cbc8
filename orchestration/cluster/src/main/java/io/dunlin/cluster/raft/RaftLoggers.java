package io.dunlin.cluster.raft;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;

/**
 * Creates MicroRaft's loggers, which log everything but errors at DEBUG.
 *
 * <p>MicroRaft logs routine events, such as each election, as information and warnings, and has no setting for that.
 * This module's jar therefore contains a copy of MicroRaft that calls this class in place of SLF4J's factory (see
 * {@code pom.xml}). What an operator must know, such as a lost quorum, is reported by the swarm.
 */
public final class RaftLoggers {
    private RaftLoggers() {}

    public static Logger getLogger(Class<?> owner) {
        return demote(realLogger(owner));
    }

    static Logger demote(Logger real) {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (_, method, arguments) -> {
                    String name = switch (method.getName()) {
                        case "info", "warn" -> "debug";
                        case "isInfoEnabled", "isWarnEnabled" -> "isDebugEnabled";
                        default -> method.getName();
                    };
                    Method target = name.equals(method.getName())
                            ? method
                            : Logger.class.getMethod(name, method.getParameterTypes());
                    return target.invoke(real, arguments);
                });
    }

    private static Logger realLogger(Class<?> owner) {
        try {
            // The build would redirect a direct reference to the factory, or its whole name, to this class.
            return (Logger) Class.forName(Logger.class.getName() + "Factory")
                    .getMethod("getLogger", Class.class)
                    .invoke(null, owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot call SLF4J's logger factory", e);
        }
    }
}
