package io.dunlin.interop.guest;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the library in an application that has Bouncy Castle's real FIPS provider. */
@Tag("slow")
class BouncyCastleFipsTest {
    private static final String CONFLICT = "has both Bouncy Castle's bc-fips and its regular jars";

    private static final String APPLICATION = """
            import io.dunlin.node.NodeConfig;
            import io.dunlin.overlay.Overlay;
            import io.dunlin.swarm.*;
            import java.nio.file.Path;
            import java.security.*;

            public class Application {
                public static void main(String[] arguments) throws Exception {
                    Class<?> provider = Class.forName("org.bouncycastle.jcajce.provider.BouncyCastleFipsProvider");
                    Security.insertProviderAt((Provider) provider.getConstructor().newInstance(), 1);
                    try {
                        call(arguments[0]);
                        joinSwarm(arguments[0], arguments[1]);
                    } catch (IllegalStateException e) {
                        System.out.println("refused: " + e.getMessage());
                    }
                }

                static void call(String address) throws Exception {
                    byte[] key = "0123456789abcdef0123456789abcdef".getBytes();
                    try (var web = Overlay.named("web").key(key).address(address).start();
                            var app = Overlay.named("app").key(key).address(address).join(web.joinAddress()).start();
                            var listener = web.serverSocketFactory().createServerSocket(80);
                            var socket = app.socketFactory().createSocket("web", 80)) {
                        System.out.println("called with " + web.node().cipherEngine().orElseThrow());
                    }
                }

                static void joinSwarm(String first, String second) throws Exception {
                    try (var manager = SwarmNode.init(config("manager", first));
                            var worker = SwarmNode.join(config("worker", second), manager.joinToken(SwarmRole.WORKER), first)) {
                        System.out.println("joined");
                    }
                }

                static SwarmConfig config(String name, String address) {
                    return SwarmConfig.of(NodeConfig.named(name).dataPath(address), Path.of(name)).listen(address);
                }
            }
            """;

    @RegisterExtension
    final Lab lab = new Lab();

    /**
     * Returns the application's output.
     *
     * @param regularJars the prefixes of the regular jars that follow the FIPS jars on the class path
     */
    private String run(boolean hasFipsPkix, String... regularJars) {
        Stream<Path> fips = MavenProject.classPath("programs/bc-fips").stream()
                .filter(jar -> hasFipsPkix || startsWith(jar, "bc-fips"));
        Stream<Path> library = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(jar -> !startsWith(jar, "bcprov", "bcpkix", "bcutil") || startsWith(jar, regularJars));
        Host host = lab.loopbackHost();
        String source = host.write("Application.java", APPLICATION).toString();
        return host.java(
                        Stream.concat(fips, library).toList(),
                        source,
                        host.address(),
                        lab.loopbackHost().address())
                .options("--enable-native-access=ALL-UNNAMED")
                .run();
    }

    private static boolean startsWith(Path jar, String... prefixes) {
        return Stream.of(prefixes).anyMatch(String.valueOf(jar.getFileName())::startsWith);
    }

    @Test
    void theLibraryAndASwarmWorkWithOnlyTheFipsJars() {
        assertThat(run(true)).contains("called with JDK", "joined");
    }

    @Test
    void aSwarmNamesTheConflictWithTheRegularJars() {
        assertThat(run(false, "bcprov", "bcpkix", "bcutil")).contains("called with JDK", CONFLICT);
        assertThat(run(false, "bcpkix", "bcutil")).contains(CONFLICT);
    }
}
