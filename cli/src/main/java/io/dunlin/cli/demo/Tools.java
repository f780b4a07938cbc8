package io.dunlin.cli.demo;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Checks whether a program is on the {@code PATH}. */
final class Tools {
    private Tools() {}

    static boolean has(String program) {
        String path = System.getenv().getOrDefault("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        return Arrays.stream(path.split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory.isEmpty() ? "." : directory, program)));
    }
}
