package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Accepted;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Release;
import java.io.IOException;
import java.util.List;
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
        ApiSurface before = ApiListing.read(release, ApiListing.MODULES).surface();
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
            ApiSurface before = ApiListing.read(release, ApiListing.CLASS_PATH).surface();
            List<String> files = before.promises().stream()
                    .map(fact -> fact.type().replace('.', '/') + ".class")
                    .distinct()
                    .toList();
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
        ApiSurface latest =
                ApiListing.read(Release.all().getLast(), ApiListing.MODULES).surface();
        ApiSurface current = ApiSurface.of(ClassPath.modules(), ClassPath.libraries());
        assertThat(Accepted.read().without("shape", ApiChanges.newTypesThatCannotGrow(latest, current)))
                .as("Export a final class or an interface instead, or export the package only to Dunlin's modules")
                .isEmpty();
    }
}
