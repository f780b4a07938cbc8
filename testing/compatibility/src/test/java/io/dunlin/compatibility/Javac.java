package io.dunlin.compatibility;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles small programs during a test. */
public final class Javac {
    private Javac() {}

    /**
     * Compiles sources into a directory.
     *
     * @param sources the source text by path, such as {@code sample/A.java}
     * @throws AssertionError with the compiler's messages, if compilation fails
     */
    public static void compile(Map<String, String> sources, Collection<Path> classPath, Path output) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        var messages = new StringWriter();
        List<String> options = List.of(
                "-proc:none",
                "-parameters",
                "-d",
                output.toString(),
                "-classpath",
                classPath.stream().map(Path::toString).collect(joining(File.pathSeparator)));
        List<Source> units = sources.entrySet().stream()
                .map(source -> new Source(source.getKey(), source.getValue()))
                .toList();
        if (!compiler.getTask(messages, null, null, options, null, units).call()) {
            throw new AssertionError(messages);
        }
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String path, String text) {
            super(URI.create("string:///" + path), JavaFileObject.Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
