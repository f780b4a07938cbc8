package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.BuiltRelease;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a release's listings describe the jars that its commit builds, and writes those of a new release. */
@Tag("slow")
class ReleasedApiTest {
    @ParameterizedTest
    @ValueSource(strings = BuiltRelease.NEWEST)
    void theListingsDescribeTheJars(BuiltRelease release) throws IOException {
        check(release.archive(), ApiListing.MODULES, ApiSurface.of(release.jars(), ClassPath.libraries()));
        check(release.archive(), ApiListing.CLASS_PATH, classPathApi(release));
    }

    @ParameterizedTest
    @MethodSource("io.dunlin.compatibility.BuiltRelease#olderVersions")
    @Tag(BuiltRelease.OLDER_TAG)
    void theListingsOfOlderReleasesDescribeTheirJars(BuiltRelease release) throws IOException {
        theListingsDescribeTheJars(release);
    }

    private static void check(Release release, String name, ApiSurface built) throws IOException {
        ApiListing listing = ApiListing.of(built);
        Path file = release.folder().resolve(name);
        if (!Files.exists(file)) { // add-release is adding the release; afterwards the checksum protects the file
            Files.write(file, listing.linesSince(ApiListing.before(release, name)));
            ApiSurface written = ApiListing.read(release, name).surface();
            assertThat(written.promises()).isEqualTo(built.promises());
            assertThat(written.demands()).isEqualTo(built.demands());
        }
        // The two need not stay equal, because a newer JDK or Netty can give a released type further supertypes.
        ApiListing stored = ApiListing.read(release, name);
        assertThat(stored.entries().keySet()).isEqualTo(listing.entries().keySet());
        assertThat(ApiChanges.between(stored.surface(), built)).isEmpty();
    }

    private static ApiSurface classPathApi(BuiltRelease release) throws IOException {
        var files = new ArrayList<String>();
        for (Path path : release.classPathJars()) {
            try (var jar = new JarFile(path.toFile())) {
                jar.stream()
                        .map(JarEntry::getName)
                        .filter(name -> name.endsWith(".class"))
                        .forEach(files::add);
            }
        }
        var jars = new ArrayList<>(release.classPathJars());
        jars.addAll(release.jars());
        return ApiSurface.ofClasses(files, jars, ClassPath.libraries());
    }
}
