package io.dunlin.interop.lab;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/**
 * Compiles a program among this module's tests for a JDK that is older than the build's. Such a program, and all that it
 * refers to, must therefore be written in Java 17.
 */
final class OlderClasses {
    private static final Path SOURCES = Path.of("src/test/java");

    private OlderClasses() {}

    /** Returns the directory with the classes, which lasts as long as the lab. */
    static Path of(Lab lab, Class<?> main, int release) {
        Path classes = lab.directory().resolve(main.getSimpleName() + "-" + release);
        if (!Files.exists(classes)) {
            compile(main, release, classes);
        }
        return classes;
    }

    private static void compile(Class<?> main, int release, Path classes) {
        String[] arguments = {
            "--release=" + release,
            "-proc:none",
            "-Xprefer:source",
            "--source-path=" + SOURCES,
            "--class-path=" + System.getProperty("java.class.path"),
            "-d",
            classes.toString(),
            SOURCES.resolve(main.getName().replace('.', '/') + ".java").toString()
        };
        var messages = new StringWriter();
        var out = new PrintWriter(messages);
        if (ToolProvider.findFirst("javac").orElseThrow().run(out, out, arguments) != 0) {
            throw new IllegalStateException(
                    main.getName() + " does not compile for Java " + release + ":\n" + messages);
        }
    }
}
