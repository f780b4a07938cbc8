package io.dunlin.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.OrdinaryUser;
import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the training run for the class caches, tools/rehearse.bash, as an ordinary user. */
@Tag("slow")
class RehearsalNamespaceTest {
    /** Runs as root in a new mount namespace. Its arguments are the mode of /dev/net/tun, a directory and a command. */
    private static final String HOST = """
            mount -t tmpfs tmpfs /dev/net && mknod -m "$1" /dev/net/tun c 10 200
            cp ../tools/rehearse.bash jvm.options "$2" && cd "$2" && chmod a+r * && mkdir -m 777 home out
            shift 2 && exec "$@"
            """;

    private static final String REHEARSE = """
            export HOME=$PWD/home TMPDIR=$PWD/home
            jdk=$0 jar=$PWD/program.jar jvm_flags=(@jvm.options -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED)
            . ./rehearse.bash
            rehearse -XX:DumpLoadedClassList=out/{}
            """;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachRoleLoadsItsClassesAndNothingIsLeft(boolean mayUseTun, @TempDir Path directory) throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("bash", "nsenter", "setpriv", "unshare");
        assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        writeJar(directory.resolve("program.jar"), OrdinaryUser.copyClassPath(directory));
        try (var lab = new NamespaceLab(1500).namespace("host")) {
            var command = new ArrayList<>(List.of("nsenter", "--net=" + lab.path("host"), "unshare", "--mount"));
            command.addAll(List.of("sh", "-ec", HOST, "host", mayUseTun ? "666" : "600", directory.toString()));
            command.addAll(OrdinaryUser.prefix());
            command.addAll(List.of("bash", "-euc", REHEARSE, System.getProperty("java.home")));

            assertThat(Program.run(Duration.ofMinutes(2), command).orFail().output())
                    .isEmpty();
        }

        String node = Files.readString(directory.resolve("out/node"));
        assertThat(node).contains("io/dunlin/ipsec/").doesNotContain("RaftMember", "StatusReply");
        assertThat(node.contains("/TunBuilder")).isEqualTo(mayUseTun);
        assertThat(directory.resolve("out/manager")).content().contains("RaftMember");
        assertThat(directory.resolve("out/client")).content().contains("StatusText");
        assertThat(directory.resolve("home")).isEmptyDirectory();
    }

    private static void writeJar(Path jar, String classPath) throws IOException {
        var manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(classPath.split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(joining(" ")));
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }
}
