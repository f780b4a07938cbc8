package io.dunlin.interop.pods;

import io.dunlin.agent.AgentCaller;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The fault that a {@link PodProgram} inflicts on its own JVM. */
final class PodFaults {
    private PodFaults() {}

    /** Makes every loop of the agent fail once, which is fatal for its worker. The agent has its own class loader. */
    static String failLoops() throws ReflectiveOperationException {
        Field lookup = AgentCaller.class.getDeclaredField("lookup");
        lookup.setAccessible(true);
        var outcome = (CompletableFuture<?>) field(field(lookup.get(null), "membership"), "outcome");
        Object node = call(field(((Optional<?>) outcome.join()).orElseThrow(), "node"), "node");
        for (Object loop : (List<?>) call(call(node, "supervisor"), "loops")) {
            loop.getClass().getMethod("inject", Error.class).invoke(loop, new AssertionError("injected"));
        }
        return "failed";
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private static Object call(Object owner, String method) throws ReflectiveOperationException {
        return owner.getClass().getMethod(method).invoke(owner);
    }
}
