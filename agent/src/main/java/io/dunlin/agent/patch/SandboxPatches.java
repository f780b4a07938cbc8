package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.util.List;
import java.util.Map;

/** Notices that the program installs a security manager, just before that takes effect. */
public final class SandboxPatches implements PatchGroup {
    /** The public method calls this one only if the JVM allows a manager. JDK 24 has removed it. */
    private static final List<Patch> INSTALL = Runtime.version().feature() >= 24
            ? List.of()
            : List.of(Patch.before("static java.lang.System.implSetSecurityManager(Ljava/lang/SecurityManager;)V")
                    .calledBy("java.lang.System.setSecurityManager"));

    private final Runnable onManager;

    /** Creates the group. The task runs at most once, on the program's thread, and must stop all threads of the agent. */
    public SandboxPatches(Runnable onManager) {
        this.onManager = onManager;
    }

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        return INSTALL;
    }

    @Override
    public Map<Patch, Hook> earlyHooks() {
        return INSTALL.isEmpty()
                ? Map.of()
                : Map.of(INSTALL.getFirst(), values -> {
                    if (values[0] != null && !Caller.isSandboxed()) {
                        onManager.run();
                        Caller.suspend();
                    }
                    return null;
                });
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        return Map.of();
    }
}
