package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Keeps the list of the classes that the agent's start needs close to the truth (docs/adr/0072). Each run records a new
 * list. The classes vary slightly with timing, so the limits are generous.
 */
class AgentStartTest {
    private static final Path LIST = Path.of("../../agent/src/main/resources/start-classes.txt");
    private static final Path RECORDED = Path.of("target/start-classes.txt");
    private static final String REMEDY = "cp testing/interop/target/start-classes.txt agent/src/main/resources";

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    @Tag("slow")
    void theClassesOfAStartAreListedAndTheirLambdasAreCompiled() throws IOException {
        List<String> loaded = classesBeforeMain();
        List<String> needed =
                loaded.stream().filter(name -> !name.contains("/")).toList();
        List<String> lines = Files.readAllLines(LIST);
        var recorded = new ArrayList<>(lines.subList(0, 1));
        recorded.addAll(needed);
        Files.write(RECORDED, recorded);

        int tolerance = needed.size() / 10;
        assertThat(without(needed, lines)).as("not listed: " + REMEDY).hasSizeLessThan(tolerance);
        assertThat(without(lines, needed)).as("not needed: " + REMEDY).hasSizeLessThan(tolerance);
        assertThat(loaded.stream().filter(name -> name.contains("$$Lambda")))
                .as("linked at run time: " + REMEDY)
                .hasSizeLessThan(tolerance);
    }

    /** Returns the classes of Dunlin that a JVM loads to join an encrypted network, including hidden ones. */
    private List<String> classesBeforeMain() throws IOException {
        Host first = lab.loopbackHost();
        Host second = lab.loopbackHost();
        String options = "network=backend,encrypted,key-file=" + first.write("key", StartFailureTest.KEY);
        first.java(Puppet.class).agent("name=first," + options).start().awaitLine("ready as");
        Path log = second.directory().resolve("classes.log");
        second.java(Puppet.class, "return")
                .agent("name=second,join=" + first.address() + "," + options)
                .options("-XX:ActiveProcessorCount=1") // With one processor, nothing is preloaded.
                .options("-Xlog:class+load:file=" + log + ":none")
                .run();
        return Files.readAllLines(log).stream()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .takeWhile(name -> !name.equals(Puppet.class.getName()))
                .filter(name -> name.startsWith("io.dunlin."))
                .toList();
    }

    private static List<String> without(List<String> names, List<String> others) {
        Set<String> excluded = Set.copyOf(others);
        return names.stream().filter(name -> !excluded.contains(name)).toList();
    }
}
