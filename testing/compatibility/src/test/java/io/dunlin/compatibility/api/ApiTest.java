package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Accepted;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Release;
import java.io.IOException;
import java.util.List;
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
}
