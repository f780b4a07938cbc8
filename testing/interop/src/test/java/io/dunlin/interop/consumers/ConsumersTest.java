package io.dunlin.interop.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Builds and runs applications whose BOMs pin other library versions than Dunlin is built with. The versions here are
 * those in the table of docs/reference/compatibility.md.
 */
@Tag("slow")
class ConsumersTest {
    /** The modules that the projects depend on, directly or not. */
    private static final List<String> MODULES =
            Stream.of(Part.values()).flatMap(part -> part.modules.stream()).toList();

    private static final String PLAIN = "com.example.Scenario";
    private static final String SPRING = "com.example.Application";

    @RegisterExtension
    final Lab lab = new Lab();

    private final PrivateRepository repository = new PrivateRepository(Path.of("target/consumer-repository"), MODULES);

    /** A part of the scenario, the modules that it adds to those of the parts before it, and the lines that it prints. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of returns immutable lists
    private enum Part {
        NODES(
                List.of("common", "vxlan-core", "gossip", "links", "ipam", "ipsec-gcm", "lb", "tcp", "node", "metrics"),
                "nodes: hello",
                "metrics: bytes were sent"),
        SWARM(
                List.of("cluster", "swarm"),
                "swarm: bonjour",
                "output: last 7 lines from worker",
                "restarted: bonjour, prefers local true"),
        DAEMON(
                List.of("nio", "overlay", "docker", "runners", "engine-api", "daemon"),
                "daemon: [from-json, from-yaml]");

        final List<String> modules;
        final List<String> lines;

        Part(List<String> modules, String... lines) {
            this.modules = modules;
            this.lines = List.of(lines);
        }
    }

    ConsumersTest() throws IOException {}

    @Test
    void worksInSpringBoot3() throws IOException {
        assertThat(run(build("spring-boot-3"), SPRING, Part.values()))
                .containsExactlyInAnyOrder(
                        "spring-boot-3.5.16",
                        "netty-transport-4.1.135.Final",
                        "jackson-databind-2.21.4",
                        "jackson-dataformat-yaml-2.21.4",
                        "snakeyaml-2.4",
                        "caffeine-3.2.4",
                        "micrometer-core-1.15.12",
                        "bcpkix-jdk18on-1.87",
                        "bcprov-jdk18on-1.87",
                        "slf4j-api-2.0.18");
    }

    @Test
    void worksInSpringBoot4() throws IOException {
        assertThat(run(build("spring-boot-4"), SPRING, Part.values()))
                .containsExactlyInAnyOrder(
                        "spring-boot-4.2.1",
                        "netty-transport-4.2.22.Final",
                        "jackson-databind-3.1.9",
                        "jackson-databind-2.21.9",
                        "jackson-dataformat-yaml-2.21.9",
                        "snakeyaml-2.7",
                        "caffeine-3.3.1",
                        "micrometer-core-1.18.1",
                        "bcpkix-jdk18on-1.87",
                        "bcprov-jdk18on-1.87",
                        "slf4j-api-2.0.20");
    }

    @Test
    void worksUnderTheBomOfQuarkus() throws IOException {
        assertThat(run(build("quarkus"), PLAIN, Part.values()))
                .containsExactlyInAnyOrder(
                        "netty-transport-4.1.133.Final",
                        "jackson-databind-2.21.2",
                        "jackson-dataformat-yaml-2.21.2",
                        "snakeyaml-2.5",
                        "caffeine-3.2.3",
                        "micrometer-core-1.16.3",
                        "bcpkix-jdk18on-1.84",
                        "bcprov-jdk18on-1.84",
                        "slf4j-api-2.0.17");
    }

    @Test
    void nodeAndSwarmWorkWithTheOldestSupportedLibraries() throws IOException {
        assertThat(run(build("oldest"), PLAIN, Part.NODES, Part.SWARM))
                .containsExactlyInAnyOrder(
                        "jackson-databind-2.12.7",
                        "jackson-dataformat-yaml-2.12.7",
                        "snakeyaml-1.27",
                        "netty-transport-4.2.22.Final",
                        "caffeine-3.1.8",
                        "micrometer-core-1.12.13",
                        "bcpkix-jdk18on-1.78.1",
                        "bcprov-jdk18on-1.78.1",
                        "slf4j-api-1.7.36");
    }

    @Test
    void theDaemonWorksWithItsOldestSupportedJackson() throws IOException {
        assertThat(run(build("oldest", "-Djackson.version=2.19.0"), PLAIN, Part.DAEMON))
                .contains("jackson-databind-2.19.0", "jackson-dataformat-yaml-2.19.0", "snakeyaml-2.4");
    }

    private List<Path> build(String project, String... options) {
        String[] arguments = Stream.concat(repository.mavenArguments().stream(), Stream.of(options))
                .toArray(String[]::new);
        List<Path> classPath = MavenProject.classPath("consumers/" + project, arguments);
        assertThat(classPath)
                .filteredOn(entry -> entry.toString().contains("/io/dunlin/"))
                .containsExactlyInAnyOrderElementsOf(
                        MODULES.stream().map(repository::jar).toList());
        return classPath;
    }

    /** Checks the linkage and the results of the given parts, and returns the libraries that they ran with. */
    private List<String> run(List<Path> classPath, String main, Part... parts) throws IOException {
        Host host = lab.loopbackHost();
        var arguments =
                new ArrayList<>(List.of(host.address(), lab.loopbackHost().address()));
        try (var linkage = new Linkage(classPath)) {
            for (Part part : parts) {
                arguments.add(part.name().toLowerCase(Locale.ROOT));
                for (String module : part.modules) {
                    assertThat(linkage.missing(repository.jar(module)))
                            .as("needed by " + module)
                            .isEmpty();
                }
            }
        }

        String output = host.java(classPath, main, arguments.toArray(String[]::new))
                .options("--enable-native-access=ALL-UNNAMED")
                .run();

        for (Part part : parts) {
            assertThat(output.lines()).containsAll(part.lines);
        }
        assertThat(output)
                .doesNotContain("java.lang.NoSuch", "NoClassDefFoundError", "AbstractMethodError", "\"error\"");
        return output.lines()
                .filter(line -> line.startsWith("library: "))
                .map(line -> line.substring("library: ".length(), line.length() - ".jar".length()))
                .toList();
    }
}
