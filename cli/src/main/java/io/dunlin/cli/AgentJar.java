package io.dunlin.cli;

import io.dunlin.cli.demo.Jvm;
import io.dunlin.overlay.input.BadInput;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the jar of the Java agent, which is beside the program's jar in a package, and in its own module in a checkout. */
final class AgentJar {
    private static final String NAME = "dunlin-agent.jar";

    private AgentJar() {}

    /**
     * Returns the absolute path of the agent that belongs to the running program.
     *
     * @throws BadInput if the jar does not exist
     */
    static Path find() {
        return of(Jvm.codeLocation());
    }

    /** Returns the agent that belongs to the program in the given jar or class directory. */
    static Path of(Path program) {
        Path packaged = program.toAbsolutePath().resolveSibling(NAME);
        Path built = packaged.resolveSibling(Path.of("..", "..", "agent", "target", NAME))
                .normalize();
        if (Files.isRegularFile(packaged)) {
            return packaged;
        }
        if (Files.isRegularFile(built)) {
            return built;
        }
        throw new BadInput(
                "the Java agent is a separate jar, which was not found at " + packaged
                        + ": copy it there from agent/target of a checkout, where ./overlay-node builds it, or reinstall the package");
    }
}
