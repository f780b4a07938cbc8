package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Accepted;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a program written against a release compiles, links and runs with the current library. */
class ApiTest {
    static List<Release> releases() {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void keepsTheApiOfEveryRelease(Release release) throws IOException {
        ApiSurface before = ApiSurface.of(release.jars(), ClassPath.libraries());
        ApiSurface current = ApiSurface.of(ClassPath.modules(), ClassPath.libraries());
        assertThat(before.promises()).hasSizeGreaterThan(1000); // guards against an empty comparison
        List<String> changes = ApiChanges.between(before, current);
        assertThat(Accepted.read().without(release + " api", changes))
                .as(
                        "Programs written against %s would break. See CONTRIBUTING.md for compatible ways to extend the API,"
                                + " or list a deliberate change with its reason in accepted.txt",
                        release)
                .isEmpty();
    }

    @Test
    void keepsTheApiOfTheAgentAndTheTestkit() throws IOException {
        int promises = 0;
        for (Release release : Release.all()) {
            var files = new ArrayList<String>();
            for (Path path : release.classPathJars()) {
                try (var jar = new JarFile(path.toFile())) {
                    jar.stream()
                            .map(JarEntry::getName)
                            .filter(name -> name.endsWith(".class"))
                            .forEach(files::add);
                }
            }
            var released = new ArrayList<>(release.classPathJars());
            released.addAll(release.jars());
            ApiSurface before = ApiSurface.ofClasses(files, released, ClassPath.libraries());
            ApiSurface current = ApiSurface.ofClasses(files, ClassPath.all(), List.of());
            assertThat(Accepted.read().without(release + " class path", ApiChanges.between(before, current)))
                    .as("Programs written against %s would break", release)
                    .isEmpty();
            promises += before.promises().size();
        }
        assertThat(promises).isGreaterThan(100); // guards against an empty comparison
    }

    @Test
    void newTypesAreFinalClassesOrInterfaces() throws IOException {
        ApiSurface latest = ApiSurface.of(Release.all().getLast().jars(), ClassPath.libraries());
        ApiSurface current = ApiSurface.of(ClassPath.modules(), ClassPath.libraries());
        assertThat(Accepted.read().without("shape", ApiChanges.newTypesThatCannotGrow(latest, current)))
                .as("Export a final class or an interface instead, or export the package only to Dunlin's modules")
                .isEmpty();
    }
}
