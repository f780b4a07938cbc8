package io.dunlin.interop.programs;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.consumers.PrivateRepository;
import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.interop.lab.UnderlayCapture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the recipes of docs/library/sockets.md: the servers in one JVM, the clients in another, and neither with the agent. */
class RecipesNamespaceTest {
    private static final String PROJECT = "consumers/recipes";
    private static final String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";
    private static final List<String> MODULES = List.of(
            "common", "vxlan-core", "gossip", "links", "ipam", "ipsec-gcm", "lb", "tcp", "node", "nio", "overlay");

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void everyRecipeIsAnExcerptOfTheTestedCode() throws IOException {
        var code = new StringBuilder();
        try (Stream<Path> files = Files.list(Path.of(PROJECT, "src/main/java/com/example/recipes"))) {
            for (Path file : files.toList()) {
                code.append(withoutSpace(Files.readString(file)));
            }
        }
        String page = Files.readString(Path.of("../../docs/library/sockets.md"));
        List<String> recipes = Pattern.compile("(?ms)^```java$(.*?)^```$")
                .matcher(page.substring(page.indexOf("## Frameworks and clients")))
                .results()
                .map(block -> block.group(1))
                .toList();

        assertThat(recipes).isNotEmpty().noneMatch(recipe -> code.indexOf(withoutSpace(recipe)) < 0);
    }

    private static String withoutSpace(String text) {
        return text.replaceAll("\\s", "");
    }

    @Test
    @Tag("slow")
    void frameworksServeAndCallOnlyThroughTheOverlay() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host servers = lab.namespaceHost("h2");
        Host clients = lab.namespaceHost("h3");
        var repository = new PrivateRepository(Path.of("target/recipes-repository"), MODULES);
        List<Path> classPath =
                MavenProject.classPath(PROJECT, repository.mavenArguments().toArray(String[]::new));
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, first, Set.of(5432, 7000, 8080, 8081, 9090));
        try (var _ = new Databases(lab, first, network)) {
            Child shop = servers.java(
                            classPath,
                            "com.example.recipes.Shop",
                            "--spring.main.cloud-platform=kubernetes", // This makes Spring accept forwarding headers.
                            "--shop.key=" + network.keyFile(servers),
                            "--shop.join=" + first.address())
                    .options(NATIVE_ACCESS)
                    .start();
            shop.awaitLine("all servers listen");

            String key = network.keyFile(clients).toString();
            String output = clients.java(classPath, "com.example.recipes.Clients", key, first.address(), MARKER)
                    .options(NATIVE_ACCESS)
                    .run();

            assertThat(output.lines())
                    .contains("spring: Hello, app", "jetty: true", "netty: true", "grpc: SERVING", "jdbc: true");
            assertThat(output + shop.output()).doesNotContain("WARN", "ERROR");
        }
        // Three clients send more than a megabyte and read it back.
        capture.assertOnlyEncrypted(6_000_000);
    }
}
