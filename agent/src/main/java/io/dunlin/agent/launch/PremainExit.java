package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import io.dunlin.agent.patch.bytecode.Patcher;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A shutdown hook that lets the JVM exit promptly while the agent is still starting.
 *
 * <p>Since JDK 26, a JVM that halts while a {@code premain} method is running waits a minute for it to return. That
 * would follow every error message and Ctrl-C, and returning would start the application. In that case only, this hook
 * replaces the last step of the exit with the C library's {@code _exit}. All shutdown hooks still run, and the exit
 * status is kept.
 */
final class PremainExit extends Thread {
    private static final int FIRST_WAITING_JDK = 26;

    private final Instrumentation instrumentation;
    private final Thread main = Thread.currentThread();

    private PremainExit(Instrumentation instrumentation) {
        super("dunlin-exit");
        this.instrumentation = instrumentation;
    }

    /** Must be called on the thread that runs {@code premain}. */
    static void install(Instrumentation instrumentation) {
        if (Runtime.version().feature() >= FIRST_WAITING_JDK) {
            Runtime.getRuntime().addShutdownHook(new PremainExit(instrumentation));
        }
    }

    @Override
    @SuppressWarnings("restricted") // The agent's module has native access.
    public void run() {
        if (Arrays.stream(main.getStackTrace())
                .noneMatch(frame -> frame.getClassName().equals("io.dunlin.agent.Premain"))) {
            return;
        }
        try {
            new JvmAccess(instrumentation).enableNativeAccess();
            Linker linker = Linker.nativeLinker();
            MethodHandle exit = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("_exit"), FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT));
            Patch halt = Patch.before("static java.lang.Shutdown.halt(I)V").using("java.lang.Shutdown.halt0");
            Patcher.apply(instrumentation, new JavaBase(instrumentation), "DunlinExitHooks", List.of(halt))
                    .connect(Map.of(halt, values -> call(exit, (int) values[0])));
        } catch (RuntimeException e) {
            reportSlowExit(e);
        }
    }

    private static @Nullable Object call(MethodHandle exit, int status) {
        System.out.flush();
        System.err.flush();
        try {
            exit.invokeExact(status);
        } catch (Throwable e) {
            reportSlowExit(e);
        }
        return null;
    }

    private static void reportSlowExit(Throwable cause) {
        Console.fatal("the JVM may take a minute to exit: " + cause);
    }
}
