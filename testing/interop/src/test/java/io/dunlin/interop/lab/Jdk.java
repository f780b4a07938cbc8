package io.dunlin.interop.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An installed JDK.
 *
 * @param feature its feature release, such as 25
 */
public record Jdk(Path home, int feature) {
    /** The JDK that runs the tests. */
    public static final Jdk BUILD = at(System.getProperty("java.home"));

    /** The JDK on which the agent is tested. The system property {@code agent.java.home} selects it. */
    public static final Jdk TESTED = at(System.getProperty("agent.java.home", BUILD.home.toString()));

    public static Jdk at(String home) {
        try {
            String release = Files.readString(Path.of(home, "release"));
            return new Jdk(
                    Path.of(home), Integer.parseInt(release.replaceFirst("(?s).*\\bJAVA_VERSION=\"(\\d+).*", "$1")));
        } catch (IOException e) {
            throw new UncheckedIOException(home + " is not a JDK", e);
        }
    }

    public String tool(String name) {
        return home.resolve("bin").resolve(name).toString();
    }
}
