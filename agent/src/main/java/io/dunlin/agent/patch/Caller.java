package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Patcher;
import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells a hook who called the patched method.
 *
 * <p>The nearest frame outside the JDK decides. A search of the whole stack would cost more, and would mistake the
 * application for the agent whenever the agent calls it back, as with a completion handler. A thread that runs nothing
 * but JDK code is attributed by its context class loader, which it inherits from its creator.
 */
public final class Caller {
    private static final ClassLoader AGENT = Caller.class.getClassLoader();
    private static final ClassLoader PLATFORM = ClassLoader.getPlatformClassLoader();

    /**
     * Shows the class of every frame. Hidden frames count, because a method reference such as {@code SocketChannel::open}
     * has no other frame.
     */
    public static final StackWalker WALKER = StackWalker.getInstance(
            EnumSet.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES, Option.DROP_METHOD_INFO), 12);

    /** These packages act for their caller. */
    private static final List<String> INTERMEDIARIES = List.of("io.dunlin.nio.", "io.dunlin.agent.sockets.");

    private Caller() {}

    /**
     * Returns whether the patched method was called, directly or through the JDK, by code in the agent's class loader.
     * That is the node and its libraries, and the agent's channels and sockets when they use the host. {@code jdk.nio.Channels}
     * counts too, because it works only with the JDK's own selector provider. Only a hook may call this.
     */
    public static boolean isAgent() {
        return WALKER.walk(stack -> isAgent(stack, Patcher::isHookClass, List.of()));
    }

    /** Like {@link #isAgent()}, for an object of the agent that the JDK calls on behalf of someone else. */
    public static boolean isAgentBehindJdk() {
        return WALKER.walk(stack -> isAgent(stack, type -> type.getClassLoader() == null, List.of()));
    }

    /** Like {@link #isAgent()}, but attributes a call from the agent's channels and sockets to their user. */
    static boolean isNode() {
        return WALKER.walk(stack -> isAgent(stack, Patcher::isHookClass, INTERMEDIARIES));
    }

    /** Ignores the frames up to the first one of the entry class, through which the JDK called the agent. */
    private static boolean isAgent(Stream<StackFrame> stack, Predicate<Class<?>> isEntry, List<String> skipped) {
        boolean inHook = true;
        for (Iterator<StackFrame> frames = stack.iterator(); frames.hasNext(); ) {
            Class<?> type = frames.next().getDeclaringClass();
            ClassLoader loader = type.getClassLoader();
            if (inHook) {
                inHook = !isEntry.test(type);
            } else if (loader == null && type.getName().equals("jdk.nio.Channels")) {
                return true;
            } else if (loader != null && !loader.equals(PLATFORM) && !isIn(skipped, type)) {
                return loader.equals(AGENT) || loader instanceof IsolatedTls;
            }
        }
        return AGENT.equals(Thread.currentThread().getContextClassLoader());
    }

    private static boolean isIn(List<String> packages, Class<?> type) {
        for (String prefix : packages) {
            if (type.getName().startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
