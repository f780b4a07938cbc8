package io.dunlin.agent.launch;

import io.dunlin.agent.patch.bytecode.JavaBase;
import java.lang.instrument.Instrumentation;

/** Reads the JVM's options without {@code java.management}, which is slow to load, and which a runtime may lack. */
public final class JvmArguments {
    private JvmArguments() {}

    /** Returns the options from the command line, from argument files and from the environment. */
    public static String[] read(Instrumentation instrumentation) throws ReflectiveOperationException {
        var javaBase = new JavaBase(instrumentation);
        return (String[]) javaBase.method(javaBase.type("jdk.internal.misc.VM"), "getRuntimeArguments")
                .invoke(null);
    }
}
