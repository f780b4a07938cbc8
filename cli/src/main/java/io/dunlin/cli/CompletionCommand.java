package io.dunlin.cli;

import io.dunlin.daemon.errors.BadInput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code overlay-node completion}: what has a shell complete commands, options and their values. */
@Command(
        name = "completion",
        description =
                "Prints a script that has a shell complete this program's commands, options and their values. Put it where the shell looks for such"
                        + " scripts, and open a new shell. Print it anew after an upgrade.",
        footer = {
            "  overlay-node completion bash > ~/.local/share/bash-completion/completions/overlay-node",
            "  overlay-node completion zsh > ~/.zfunc/_overlay-node         with ~/.zfunc in zsh's fpath",
            "  overlay-node completion fish > ~/.config/fish/completions/overlay-node.fish",
            "  source <(overlay-node completion bash)                       for this shell alone; zsh has the same"
        })
final class CompletionCommand implements Runnable {
    @Parameters(paramLabel = "bash|zsh|fish", description = "The shell.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String shell;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        var table = CompletionTable.of(spec.root());
        String script = switch (shell) {
            case "bash" -> BashCompletion.script(table);
            case "zsh" -> ZshCompletion.script(table);
            case "fish" -> FishCompletion.script(table);
            default -> throw new BadInput("no completion for shell \"" + shell + "\": allowed are bash, zsh and fish");
        };
        spec.commandLine().getOut().print(script);
        spec.commandLine().getOut().flush();
    }
}
