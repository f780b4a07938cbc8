package io.dunlin.cli;

import io.dunlin.overlay.input.BadInput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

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
final class CompletionCommand extends ConsoleCommand implements Runnable {
    @Parameters(paramLabel = "bash|zsh|fish", description = "The shell to generate the script for.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String shell;

    @Override
    public void run() {
        var table = CompletionTable.of(spec().root());
        String script = switch (shell) {
            case "bash" -> BashCompletion.script(table);
            case "zsh" -> ZshCompletion.script(table);
            case "fish" -> FishCompletion.script(table);
            default -> throw new BadInput("unsupported shell \"" + shell + "\": expected bash, zsh or fish");
        };
        out().print(script);
        out().flush();
    }
}
