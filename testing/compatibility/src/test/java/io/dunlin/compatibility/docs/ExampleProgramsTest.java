package io.dunlin.compatibility.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.compatibility.ClassPath;
import io.dunlin.testkit.OrdinaryUser;
import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the programs of {@code README.md} and {@code docs/library/getting-started.md}, and
 * compares their standard output with the pages. If the test runs as root, the programs run as the user "nobody".
 */
@Tag("slow")
class ExampleProgramsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private static Path directory;

    /** Creates the jar that the commands name, as a manifest that refers to a copy of this test's class path. */
    @BeforeAll
    static void createCheckout() throws IOException {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "the programs use Linux's loopback addresses");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        var classPath = new ArrayList<String>();
        for (Path entry : ClassPath.all()) {
            Path copy = directory.resolve(classPath.size() + "-" + entry.getFileName());
            Program.run(TIMEOUT, List.of("cp", "-r", entry.toString(), copy.toString()))
                    .orFail();
            classPath.add(copy.toUri().toString());
        }
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", classPath));
        Path target = Files.createDirectories(checkout().resolve("cli/target"));
        new JarOutputStream(Files.newOutputStream(target.resolve("overlay-node.jar")), manifest).close();
        Files.setPosixFilePermissions(checkout(), PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    private static Path checkout() {
        return directory.resolve("checkout");
    }

    @Test
    void readmeExamplePrintsWhatThePageShows() throws IOException {
        Page readme = Page.read("README.md");
        Page.Block hello = readme.blocks("java").getFirst();

        assertThat(Page.PROJECT.resolve("examples/Hello.java")).hasContent(hello.code());
        assertThat(readme.text()).contains("`web is called by app`");
        run(hello, "java -cp cli/target/overlay-node.jar Hello.java", "web is called by app\n");
    }

    @Test
    void readmeExampleIsShort() {
        String program = Page.read("README.md").blocks("java").getFirst().code();

        assertThat(program.lines()).hasSizeLessThanOrEqualTo(12);
        assertThat(program.lines().filter(line -> line.contains("io.dunlin")))
                .containsExactly("import io.dunlin.overlay.Overlay;");
    }

    @Test
    void tutorialProgramsPrintWhatThePageShows() throws IOException {
        runPrograms(Page.read("docs/library/getting-started.md"));
    }

    /** Runs each program of a page. Each has a console block, with the command in its first line. */
    private static void runPrograms(Page page) throws IOException {
        List<Page.Block> programs = page.blocks("java");
        List<Page.Block> sessions = page.blocks("console");
        assertThat(programs).isNotEmpty().hasSameSizeAs(sessions);
        for (int i = 0; i < programs.size(); i++) {
            Page.Block program = programs.get(i);
            String[] session = sessions.get(i).code().split("\n", 2);
            assertThat(session[0]).startsWith("$ java ").endsWith(" " + program.label());
            run(program, session[0].substring(2), session[1]);
        }
    }

    private static void run(Page.Block program, String command, String output) throws IOException {
        Files.writeString(checkout().resolve(program.label()), program.code());

        Path log = checkout().resolve(program.label() + ".log");
        // The inner time limit comes first, so that a failure shows what a program that hangs has printed.
        Program.Result result = Program.run(
                TIMEOUT.multipliedBy(2),
                shell("exec timeout --signal=KILL " + TIMEOUT.toSeconds() + " " + command + " 2> " + log));

        String description = program.label() + ", whose standard error is:\n" + Files.readString(log);
        assertThat(result.output()).as(() -> description).isEqualTo(output);
        assertThat(result.status()).as(() -> description).isZero();
    }

    private static List<String> shell(String command) {
        var all = new ArrayList<String>();
        if (System.getProperty("user.name").equals("root")) {
            all.addAll(OrdinaryUser.prefix());
        }
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        assertThat(java).isExecutable();
        String path = java.getParent() + File.pathSeparator + System.getenv("PATH");
        all.addAll(List.of("env", "--chdir=" + checkout(), "PATH=" + path, "sh", "-c", command));
        return all;
    }
}
