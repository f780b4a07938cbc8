package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Accepted;
import io.dunlin.compatibility.Baseline;
import io.dunlin.compatibility.ClassPath;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks that a program that follows the user docs of the newest release compiles and links with the current library. */
class ApiTest {
    @Test
    void keepsTheDocumentedApi() throws IOException {
        ApiSurface promised = ApiListing.parse(Baseline.API.lines()).surface();
        ApiSurface current = ApiSurface.ofLibraryAndAgent(ClassPath.modules(), ClassPath.all());
        assertThat(promised.promises()).hasSizeGreaterThan(1000); // guards against an empty comparison
        assertThat(Accepted.read().without("api", ApiChanges.between(promised, current)))
                .as("Programs that follow the docs would break. See \"Backward compatibility\" in CONTRIBUTING.md")
                .isEmpty();
    }
}
