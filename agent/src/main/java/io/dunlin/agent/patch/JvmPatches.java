package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import io.dunlin.agent.patch.bytecode.Patcher;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import io.dunlin.agent.patch.netty.NettyPatches;
import java.lang.instrument.Instrumentation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves this JVM's networking to an overlay, in two steps.
 *
 * <ol>
 *   <li>{@link #prepare} rewrites the JDK's classes. It needs no node, so it can run while the node starts. The
 *       node should not look up a host name until it has returned (see {@link HostLookupPatches}).
 *   <li>{@link #activate} connects the hooks to the overlay, before the application's {@code main} method runs.
 * </ol>
 *
 * <p>Netty is not part of the JDK, so its classes are patched whenever the application loads them.
 */
public final class JvmPatches {
    private final List<PatchGroup> groups;
    private final PropertyPatches properties;
    private final Patcher patcher;
    private final NettyPatches netty;

    private JvmPatches(List<PatchGroup> groups, PropertyPatches properties, Patcher patcher, NettyPatches netty) {
        this.properties = properties;
        this.groups = groups;
        this.patcher = patcher;
        this.netty = netty;
    }

    /**
     * Applies this package's patches and those of the additional groups. Can be called once in a JVM.
     *
     * @throws UnsupportedJdkException if this JDK lacks anything that a patch needs
     */
    public static JvmPatches prepare(Instrumentation instrumentation, PatchGroup... additional) {
        return prepare(
                instrumentation,
                properties -> List.of(new NamePatches(properties), new InterfacePatches()),
                null,
                additional);
    }

    /**
     * Like {@link #prepare}, but leaves the names and interfaces as the host has them.
     *
     * @param nativeUse null if Netty's native transports must not work at all
     */
    public static JvmPatches prepareSockets(
            Instrumentation instrumentation, NettyPatches.@Nullable NativeUse nativeUse, PatchGroup... additional) {
        return prepare(instrumentation, properties -> List.of(NamePatches.ofPod(properties)), nativeUse, additional);
    }

    private static JvmPatches prepare(
            Instrumentation instrumentation,
            Function<PropertyPatches, List<PatchGroup>> names,
            NettyPatches.@Nullable NativeUse nativeUse,
            PatchGroup... additional) {
        JavaBase javaBase = new JavaBase(instrumentation);
        var properties = new PropertyPatches(javaBase);
        List<PatchGroup> groups = new ArrayList<>(List.of(new HostLookupPatches()));
        groups.addAll(names.apply(properties));
        groups.addAll(List.of(new ChannelPatches(), properties, new ProviderPatches()));
        groups.addAll(List.of(additional));

        List<Patch> patches = new ArrayList<>();
        for (PatchGroup group : groups) {
            patches.addAll(group.prepare(javaBase));
        }
        Patcher patcher = Patcher.apply(instrumentation, javaBase, "DunlinHooks", patches);
        for (PatchGroup group : groups) {
            patcher.connect(group.earlyHooks());
        }
        return new JvmPatches(groups, properties, patcher, NettyPatches.install(instrumentation, javaBase, nativeUse));
    }

    /** Puts the application on the overlay. The node's own code stays on the host. */
    public void activate(Overlay overlay) {
        var _ = connect(overlay);
    }

    /**
     * Activates the patches when the application first needs them.
     *
     * @param start is called once, on the application's thread. If it returns no overlay, the JDK's sockets stay in use
     */
    public void activateOnFirstSocket(Supplier<Optional<Overlay>> start) {
        List<Patch> openers =
                groups.stream().flatMap(group -> group.openers().stream()).toList();
        var trigger = new FirstSocket(() -> start.get().map(this::connect).orElseGet(() -> {
            openers.forEach(patch -> patcher.connect(Map.of(patch, _ -> null)));
            return Map.of();
        }));
        Map<Patch, Hook> hooks = new HashMap<>(properties.setterHooks());
        openers.forEach(patch -> hooks.put(patch, trigger.hookFor(patch)));
        patcher.connect(hooks);
    }

    private Map<Patch, Hook> connect(Overlay overlay) {
        Map<Patch, Hook> hooks = new HashMap<>();
        for (PatchGroup group : groups) {
            hooks.putAll(group.hooks(overlay));
        }
        patcher.connect(hooks);
        patcher.requireConnected();
        netty.activate(
                new OverlayNames(overlay)::lookup,
                (name, problem) -> overlay.sockets().unknownHost(name, problem));
        return hooks;
    }
}
