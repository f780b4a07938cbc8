package io.dunlin.cli;

import io.dunlin.overlay.input.BadInput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code overlay-node completion}: prints a shell completion script. */
@Command(
        name = "completion",
        description = {
            "Generate a shell completion script.",
            "Save the script in your shell's completion directory and open a new shell. Generate it again after an upgrade."
        },
        footer = {
            "  overlay-node completion bash > ~/.local/share/bash-completion/completions/overlay-node",
            "  overlay-node completion zsh > ~/.zfunc/_overlay-node    # ~/.zfunc must be in fpath",
            "  overlay-node completion fish > ~/.config/fish/completions/overlay-node.fish",
            "  source <(overlay-node completion bash)    # this shell only; also works in zsh"
        })
final class CompletionCommand implements Runnable {
    @Parameters(paramLabel = "bash|zsh|fish", description = "The shell to generate the script for.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String shell;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public void run() {
        var table = CompletionTable.of(spec.root());
        String script = switch (shell) {
            case "bash" -> BashCompletion.script(table);
            case "zsh" -> ZshCompletion.script(table);
            case "fish" -> FishCompletion.script(table);
            default -> throw new BadInput("unsupported shell \"" + shell + "\": expected bash, zsh or fish");
        };
        spec.commandLine().getOut().print(script);
        spec.commandLine().getOut().flush();
    }
}
