package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Baseline;
import io.dunlin.compatibility.BuiltRelease;
import io.dunlin.compatibility.Release;
import io.dunlin.compatibility.UserDocs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the baseline describes the jars and the docs of the newest release, and writes it for a new release. */
@Tag("slow")
class ReleasedApiTest {
    @ParameterizedTest
    @ValueSource(strings = BuiltRelease.NEWEST)
    void theBaselineHasTheDocumentedApi(BuiltRelease release) throws IOException {
        var classPath = new ArrayList<>(List.of(release.agentApi()));
        classPath.addAll(release.jars());
        ApiSurface built = ApiSurface.ofLibraryAndAgent(release.jars(), classPath);
        ApiListing documented = ApiListing.of(DocumentedApi.of(built, UserDocs.of(release.archive())));
        if (Baseline.API.isMissing()) {
            Baseline.API.write(documented.lines());
            assertThat(ApiListing.parse(Baseline.API.lines())).isEqualTo(documented);
        }
        // The two need not stay equal, because a newer JDK or Netty can give a released type further supertypes.
        ApiListing stored = ApiListing.parse(Baseline.API.lines());
        assertThat(stored.entries().keySet()).isEqualTo(documented.entries().keySet());
        assertThat(ApiChanges.between(stored.surface(), built)).isEmpty();
    }

    @Test
    void theBaselineHasTheDocumentedArtifacts() throws Exception {
        Release release = Release.newest();
        UserDocs docs = UserDocs.of(release);
        List<String> documented = BomTest.artifacts(UserDocs.read(release, List.of(":(top)" + BomTest.BOM))).stream()
                .filter(artifact -> docs.hasName(artifact.substring(artifact.indexOf(':') + 1)))
                .toList();
        if (Baseline.ARTIFACTS.isMissing()) {
            Baseline.ARTIFACTS.write(documented);
        }
        assertThat(Baseline.ARTIFACTS.lines()).isEqualTo(documented);
    }
}
