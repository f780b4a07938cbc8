package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.util.List;
import java.util.Map;

/** The patches that move one feature of the JDK to the overlay. */
public interface PatchGroup {
    /**
     * Returns the group's patches. This is called once, while the node starts, and is also the place to look up any
     * internal member of the JDK that the hooks need, so that an unsupported JDK is refused early.
     */
    List<Patch> prepare(JavaBase javaBase);

    /** Returns the hooks that need no overlay. They take effect as soon as the patches are applied. */
    default Map<Patch, Hook> earlyHooks() {
        return Map.of();
    }

    /** Returns the patches through which the application gets a new socket or a provider of channels. */
    default List<Patch> openers() {
        return List.of();
    }

    /** Returns a hook for each of the other patches. This is called once, when the endpoint is usable. */
    Map<Patch, Hook> hooks(Overlay overlay);
}
