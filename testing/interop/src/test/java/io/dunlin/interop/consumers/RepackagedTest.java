package io.dunlin.interop.consumers;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the library from repackaged jars. */
@Tag("slow")
class RepackagedTest {
    private static final Path PROJECT = Path.of("consumers/repackaged").toAbsolutePath();
    private static final List<String> MODULES = List.of(
            "common",
            "vxlan-core",
            "gossip",
            "links",
            "ipam",
            "ipsec-gcm",
            "lb",
            "tcp",
            "node",
            "cluster",
            "swarm",
            "nio",
            "overlay");

    @RegisterExtension
    final Lab lab = new Lab();

    @TempDir
    private Path directory;

    @Test
    void theProjectUsesTheDocumentedFilter() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/platforms.md"));

        assertThat(Files.readString(PROJECT.resolve("pom.xml")))
                .containsIgnoringWhitespaces(page.substring(page.indexOf("<filters>"), page.indexOf("</filters>")));
    }

    @Test
    void theLibraryWorksShadedRelocatedAndInASpringBootJar() throws IOException {
        var arguments = new ArrayList<>(
                new PrivateRepository(Path.of("target/repackaged-repository"), MODULES).mavenArguments());
        arguments.add("package");
        var _ = MavenProject.classPath(PROJECT.toString(), arguments.toArray(String[]::new));
        String key = Base64.getEncoder().encodeToString(SecureRandom.getSeed(32));
        PrivateFiles.create(directory.resolve("cluster.key"), key.getBytes(US_ASCII));

        run("shaded.jar", "Library");
        run("relocated.jar", "Library");
        run("repackaged-1.jar", "org.springframework.boot.loader.launch.JarLauncher");
    }

    private void run(String jar, String main) {
        String home = System.getProperty("java.home");
        List<String> command = List.of(
                "env",
                "--chdir=" + directory,
                home + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Daddress=" + lab.loopbackHost().address(),
                "--class-path=" + PROJECT.resolve("target").resolve(jar),
                main,
                "store",
                "call");
        Program.Result result = Program.run(Duration.ofMinutes(3), command);
        assertThat(result.output()).as(jar).contains("uses linux");
        assertThat(result.status()).as(jar).isZero();
    }
}
