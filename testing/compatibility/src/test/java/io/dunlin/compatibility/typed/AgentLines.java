package io.dunlin.compatibility.typed;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Lists the agent's options and their environment variables. */
final class AgentLines {
    /** The agent's jar hides its classes from the class path, so they are loaded from here. */
    static final Path CLASSES = Path.of("../../agent/target/classes");

    private AgentLines() {}

    static Set<String> current() throws IOException, ReflectiveOperationException {
        var lines = new TreeSet<String>();
        try (var loader = new URLClassLoader(new URL[] {CLASSES.toUri().toURL()})) {
            Field all = loader.loadClass("io.dunlin.agent.options.Option").getDeclaredField("ALL");
            all.setAccessible(true);
            for (Object option : (List<?>) all.get(null)) {
                String name = "agent option " + call(option, "key");
                lines.add(name + ((boolean) call(option, "isRepeatable") ? "=VALUE..." : "=VALUE"));
                if ((boolean) call(option, "isFlag")) {
                    lines.add(name);
                }
                lines.add("agent variable " + call(option, "variable"));
            }
        }
        return lines;
    }

    /** Calls a method without parameters, whether or not it is public. */
    static Object call(Object option, String name) throws ReflectiveOperationException {
        Method method = option.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(option);
    }
}
