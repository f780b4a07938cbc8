package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.text.JsonText;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Lists what the agent reads and prints in the mode {@code kubernetes}: options, variables, labels and JSON names. */
final class PodLines {
    private static final Path CLUSTER_CLASSES = Path.of("../../adapters/kubernetes/target/classes");
    private static final Map<Type, Object> EXAMPLES =
            Map.of(String.class, "", int.class, 0, long.class, 0L, boolean.class, false);

    private PodLines() {}

    static Set<String> current() throws IOException, ReflectiveOperationException {
        var lines = new TreeSet<String>();
        URL[] classes = {
            AgentLines.CLASSES.toUri().toURL(), CLUSTER_CLASSES.toUri().toURL()
        };
        try (var loader = new URLClassLoader(classes)) {
            Class<?> options = loader.loadClass("io.dunlin.agent.options.PodOptions");
            for (Object option : constant(options, "SUPPORTED")) {
                lines.add("pod option " + AgentLines.call(option, "key"));
            }
            constant(options, "VARIABLES").forEach(name -> lines.add("pod variable " + name));
            constant(loader.loadClass("io.dunlin.kubernetes.PodFiles"), "SERVICE_LABELS")
                    .forEach(name -> lines.add("pod service label " + name));

            String status = JsonText.indented(example(loader.loadClass("io.dunlin.agent.pod.PodStatus")));
            Names.in(new JsonMapper().readTree(status)).forEach(name -> lines.add("pod status --json " + name));
            for (Object reason :
                    loader.loadClass("io.dunlin.kubernetes.routing.Reason").getEnumConstants()) {
                lines.add("pod status --json unencrypted[].reason: " + AgentLines.call(reason, "key"));
            }
        }
        return lines;
    }

    private static Collection<?> constant(Class<?> type, String name) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return (Collection<?>) field.get(null);
    }

    /** Returns a value in which nothing is null and no list is empty, so that its JSON has every name. */
    private static Object example(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType list) {
            return List.of(example(list.getActualTypeArguments()[0]));
        }
        Object simple = EXAMPLES.get(type);
        if (simple != null) {
            return simple;
        }
        RecordComponent[] components = ((Class<?>) type).getRecordComponents();
        var types = new Class<?>[components.length];
        var values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            values[i] = example(components[i].getGenericType());
        }
        return ((Class<?>) type).getConstructor(types).newInstance(values);
    }
}
