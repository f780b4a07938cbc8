package io.dunlin.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.agent.java17.Segment;
import io.dunlin.classfiles.Java17Task;
import io.dunlin.common.host.DirectBuffers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each of the {@link Java21Scenarios} twice: as it was compiled, and as the build rewrites it for Java 17. The results must
 * be equal. The build's gate ensures that the second run uses nothing that Java 17 lacks.
 */
class ReplacementsTest {
    @TestFactory
    Stream<DynamicTest> aReplacementBehavesLikeItsOriginal(@TempDir Path directory) throws Exception {
        Class<?> rewritten = rewrite(directory).loadClass(Java21Scenarios.class.getName());
        return Arrays.stream(Java21Scenarios.class.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .map(Method::getName)
                .sorted()
                .map(name -> DynamicTest.dynamicTest(
                        name,
                        () -> assertThat(run(rewritten, name))
                                .isNotEmpty()
                                .isEqualTo(run(Java21Scenarios.class, name))));
    }

    private static List<String> run(Class<?> scenarios, String name) throws ReflectiveOperationException {
        Object instance = scenarios.getConstructor().newInstance();
        scenarios.getMethod(name).invoke(instance);
        return ((List<?>) scenarios.getField("results").get(instance))
                .stream().map(String::valueOf).toList();
    }

    private static ClassLoader rewrite(Path directory) throws Exception {
        Path hidden = directory.resolve("META-INF/dunlin-agent");
        copy(Segment.class, "[A-Z]*.class", hidden);
        copy(Java21Scenarios.class, "Java21Scenarios*.class", hidden);
        var task = new Java17Task();
        task.setDirectory(directory.toFile());
        task.setSource(25);
        task.setUnreachable(Files.createFile(directory.resolve("nothing")).toFile());
        task.execute();
        return new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) {
                if (name.equals(DirectBuffers.class.getName())) {
                    return DirectBuffers.class; // The replacement of Arena calls it, and it needs no rewriting.
                }
                String file = name.replace('.', '/') + ".class.data";
                Path copy = hidden.resolve("17").resolve(file);
                try {
                    byte[] bytes = Files.readAllBytes(Files.exists(copy) ? copy : hidden.resolve(file));
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    /** Copies the matching class files that are beside the given class. */
    private static void copy(Class<?> sibling, String glob, Path hidden) throws Exception {
        String folder = sibling.getPackageName().replace('.', '/');
        Path target = Files.createDirectories(hidden.resolve(folder));
        Path classes = Path.of(
                sibling.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (var files = Files.newDirectoryStream(classes.resolve(folder), glob)) {
            for (Path file : files) {
                Files.copy(file, target.resolve(file.getFileName() + ".data"));
            }
        }
    }
}
