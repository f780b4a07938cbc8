package io.dunlin.classfiles;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Makes the unpacked contents of the agent's jar run on Java 17.
 *
 * <ol>
 *   <li>Each of our classes gets the version of Java 17. Most need nothing else.
 *   <li>The {@link Rewriter} makes a second copy of each class that uses something with a replacement. Only Java 17
 *       loads these copies.
 *   <li>The {@link Gate} checks what Java 17 will load. A finding fails the build, unless it is in
 *       {@link UnreachableCode}.
 * </ol>
 */
public final class Java17Task {
    private static final int RELEASE = 17;
    static final String OURS = "io/dunlin/";

    // The layout that AgentClassLoader reads.
    static final String HIDDEN = "META-INF/dunlin-agent/";
    private static final String COPIES = HIDDEN + RELEASE + "/";
    static final String SUFFIX = ".class.data";

    private final Map<String, byte[]> classes = new TreeMap<>();
    private final Map<String, byte[]> copies = new HashMap<>();
    private Path directory = Path.of("");
    private Path unreachable = Path.of("");
    private int source;

    public void setDirectory(File directory) {
        this.directory = directory.toPath();
    }

    /** Sets the file that lists the {@link UnreachableCode}. */
    public void setUnreachable(File unreachable) {
        this.unreachable = unreachable.toPath();
    }

    /** Sets the release that the classes were compiled for. */
    public void setSource(int source) {
        this.source = source;
    }

    public void execute() throws IOException {
        readAndLower();
        rewrite();
        check();
        for (Map.Entry<String, byte[]> copy : copies.entrySet()) {
            Path file = directory.resolve(COPIES + copy.getKey() + SUFFIX);
            Files.createDirectories(file.getParent());
            Files.write(file, copy.getValue());
        }
    }

    private void readAndLower() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(file ->
                            file.toString().endsWith(SUFFIX) || file.toString().endsWith(".class"))
                    .toList();
        }
        for (Path file : files) {
            String name = directory
                    .relativize(file)
                    .toString()
                    .replace(File.separatorChar, '/')
                    .replace(HIDDEN, "")
                    .replaceFirst("\\.class(\\.data)?$", "");
            byte[] classFile = Files.readAllBytes(file);
            if (Lowering.releaseOf(classFile) > RELEASE) {
                if (!name.startsWith(OURS)) {
                    throw new IllegalStateException("the library class " + name + " needs Java "
                            + Lowering.releaseOf(classFile) + ", but the agent must run on Java " + RELEASE);
                }
                classFile = Lowering.withRelease(classFile, RELEASE);
                Files.write(file, classFile);
            }
            classes.put(name, classFile);
        }
    }

    private void rewrite() {
        var replacements = new Replacements(
                namesIn(Replacements.PACKAGE).stream().map(classes::get).toList(),
                new Hierarchy(source, this::find),
                new Hierarchy(RELEASE, this::find));
        for (String name : namesIn(OURS)) {
            // The application's class loader sees neither the copies nor the replacements.
            if (Files.exists(directory.resolve(HIDDEN + name + SUFFIX))) {
                find(name)
                        .flatMap(original -> Rewriter.rewrite(original, replacements))
                        .ifPresent(copy -> copies.put(name, copy));
            }
        }
    }

    private void check() throws IOException {
        var gate = new Gate(source, RELEASE, this::findCopy);
        var excused = new UnreachableCode(Files.readAllLines(unreachable));
        var rejected = new ArrayList<Gate.Finding>();
        for (String name : namesIn(OURS)) {
            byte[] classFile = findCopy(name).orElseThrow();
            List<Gate.Finding> findings = gate.check(classFile);
            findings.stream().filter(finding -> !excused.excuses(finding)).forEach(rejected::add);
            if (!findings.isEmpty()) {
                copies.put(name, UnreachableCode.disable(classFile, findings));
            }
        }
        gate.reject(
                rejected,
                "Add a replacement to the package io.dunlin.agent.java17. If the code never runs on Java 17, list it in "
                        + unreachable + " instead (docs/adr/0066).");
        if (!excused.unneeded().isEmpty()) {
            throw new IllegalStateException(
                    "Java 17 has everything that " + excused.unneeded() + " uses: remove it from " + unreachable);
        }
    }

    private List<String> namesIn(String prefix) {
        return classes.keySet().stream().filter(name -> name.startsWith(prefix)).toList();
    }

    private Optional<byte[]> find(String name) {
        return Optional.ofNullable(classes.get(name));
    }

    private Optional<byte[]> findCopy(String name) {
        return Optional.ofNullable(copies.get(name)).or(() -> find(name));
    }
}
