package io.dunlin.cli;

import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.JsonText;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code overlay-node version}: shows the version of the program and of its Java runtime. */
@Command(
        name = "version",
        description = "Show the version of this program.",
        footer = {"  overlay-node version", "  overlay-node version --format json | jq -r .version"})
final class VersionCommand extends ConsoleCommand implements Callable<Integer> {
    /** The component names are the JSON keys of {@code version --format json}, so scripts depend on them. */
    record Versions(String version, String java, String os, String architecture) {}

    @Mixin
    private FormatOption format = new FormatOption();

    @Override
    public Integer call() throws IOException {
        var versions = new Versions(
                Version.text(),
                Runtime.version().toString(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"));
        if (format.value() == FormatOption.Format.JSON) {
            out().println(JsonText.line(versions));
        } else {
            out().println("overlay-node " + versions.version());
            out().println("Java " + versions.java() + ", " + versions.os() + " " + versions.architecture());
        }
        return ExitCode.OK;
    }
}
