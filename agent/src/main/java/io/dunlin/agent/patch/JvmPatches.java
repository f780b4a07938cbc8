package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import io.dunlin.agent.patch.bytecode.Patcher;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import java.lang.instrument.Instrumentation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves this JVM's networking to an overlay, in two steps.
 *
 * <ol>
 *   <li>{@link #prepare} rewrites the JDK's classes. It needs no node, so it can run while the node starts. The
 *       rewritten methods still behave as before.
 *   <li>{@link #activate} connects all hooks at once, before the application's {@code main} method runs.
 * </ol>
 */
public final class JvmPatches {
    private final List<PatchGroup> groups;
    private final Patcher patcher;

    private JvmPatches(List<PatchGroup> groups, Patcher patcher) {
        this.groups = groups;
        this.patcher = patcher;
    }

    /**
     * Applies this package's patches and those of the additional groups. Can be called once in a JVM.
     *
     * @throws UnsupportedJdkException if this JDK lacks anything that a patch needs
     */
    public static JvmPatches prepare(Instrumentation instrumentation, PatchGroup... additional) {
        List<PatchGroup> groups = new ArrayList<>();
        groups.addAll(List.of(additional));

        JavaBase javaBase = new JavaBase(instrumentation);
        List<Patch> patches = new ArrayList<>();
        for (PatchGroup group : groups) {
            patches.addAll(group.prepare(javaBase));
        }
        return new JvmPatches(groups, Patcher.apply(instrumentation, javaBase, patches));
    }

    /** Puts the application on the overlay. The node's own code stays on the host. */
    public void activate(Overlay overlay) {
        Map<Patch, Hook> hooks = new HashMap<>();
        for (PatchGroup group : groups) {
            hooks.putAll(group.hooks(overlay));
        }
        patcher.connect(hooks);
    }
}
