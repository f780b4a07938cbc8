package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests completion in real shells, with each script installed where its shell looks for it. */
@Tag("slow")
class CompletionLiveTest {
    /**
     * A script that sets the variables that bash sets on Tab, calls the completion function, and prints its results.
     */
    private static final String ASK_BASH = """
            . /usr/share/bash-completion/bash_completion
            _completion_loader overlay-node
            compopt() { echo file; }
            COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*" COMP_POINT=$((${#COMP_LINE}))
            _overlay_node
            printf '%s\\n' "${COMPREPLY[@]}"
            """;

    /**
     * A script that types the line and Tab into zsh on a pseudo-terminal. {@code compadd} records its candidates in
     * "offered", and "shown" receives the terminal's output.
     */
    private static final String ASK_ZSH = """
            zmodload zsh/zpty
            zpty z "TERM=dumb COLUMNS=200 HOME=${(q)1} OUT=${(q)1}/offered zsh -f -i"
            zpty -w z 'PS1= PS2= fpath=($HOME $fpath); autoload -Uz compinit; compinit -D -u
                compadd() { local -a found; builtin compadd -O found "$@"; print -rl -- $found >>$OUT; builtin compadd "$@"; }
                finish() { exit; }; zle -N finish; bindkey "^X" finish'
            zpty -w -n z "$2"$'\\t\\t\\x18'
            while zpty -r z text; do print -rn -- $text; done >$1/shown
            [[ ! -e $1/offered ]] || cat $1/offered
            """;

    @TempDir
    Path home;

    private void install(String shell, String place) throws IOException {
        Assumptions.assumeTrue(Program.isInstalled(shell), "needs " + shell + ": apt-get install " + shell);
        var script = new StringWriter();
        assertThat(Main.run(new PrintWriter(script), new PrintWriter(Writer.nullWriter()), "completion", shell))
                .isZero();
        Path file = home.resolve(place);
        Files.createDirectories(file.getParent());
        Files.writeString(file, script.toString());
    }

    private List<String> run(String... command) throws IOException {
        Path program = home.resolve("overlay-node"); // fish completes only commands that exist
        if (!Files.exists(program)) {
            Files.createFile(
                    program, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        var whole = new ArrayList<>(List.of(
                "env",
                "HOME=" + home,
                "XDG_DATA_HOME=" + home,
                "XDG_CONFIG_HOME=" + home,
                "PATH=" + home + ":" + System.getenv("PATH")));
        whole.addAll(List.of(command));
        return Program.run(Duration.ofSeconds(60), whole)
                .orFail()
                .output()
                .lines()
                .toList();
    }

    private List<String> askBash(String line) throws IOException {
        install("bash", "bash-completion/completions/overlay-node");
        Assumptions.assumeTrue(
                Files.exists(Path.of("/usr/share/bash-completion/bash_completion")),
                "needs bash-completion: apt-get install bash-completion");
        var command = new ArrayList<>(List.of("bash", "--norc", "-c", ASK_BASH, "bash"));
        command.addAll(List.of(line.replace("=", " = ").split(" ", -1))); // readline treats "=" as a separate word
        return run(command.toArray(String[]::new));
    }

    private List<String> askZsh(String line) throws IOException {
        install("zsh", "_overlay-node");
        return run("zsh", "-f", "-c", ASK_ZSH, "zsh", home.toString(), line);
    }

    private List<String> askFish(String line) throws IOException {
        install("fish", "fish/completions/overlay-node.fish");
        return run("fish", "-c", "complete -C$argv[1]", line);
    }

    /** Returns the candidates without their descriptions and option prefixes. */
    private static Stream<String> words(List<String> output) {
        return output.stream()
                .map(line -> line.replaceFirst("\t.*", "").replaceFirst("^--.*=", ""))
                .filter(word -> !word.isEmpty())
                .distinct();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', ignoreLeadingAndTrailingWhitespace = false, textBlock = """
            overlay-node sw|swarm
            overlay-node ipam |plan ls reclaim
            overlay-node help network c|create
            overlay-node swarm join-token |worker manager
            overlay-node node update --role |worker manager
            overlay-node node update --role=m|manager
            overlay-node run --log-format=|text json
            overlay-node completion |bash zsh fish
            overlay-node network rm --node node --f|--force
            overlay-node network remove --f|--force
            overlay-node run --name network |
            overlay-node network inspect |
            """)
    void offersWhatCanFollow(String line, String words) throws IOException {
        List<String> expected = words == null ? List.of() : List.of(words.split(" "));
        assertThat(words(askBash(line))).as("bash").containsExactlyInAnyOrderElementsOf(expected);
        assertThat(words(askFish(line))).as("fish").containsExactlyInAnyOrderElementsOf(expected);
        assertThat(words(askZsh(line))).as("zsh").containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void offersFiles() throws IOException {
        Files.writeString(home.resolve("node.yaml"), "");
        String line = "overlay-node run --config " + home + "/node.y";
        assertThat(askBash(line)).contains("file"); // readline completes file names itself
        assertThat(askFish(line)).containsExactly(home + "/node.yaml");
        assertThat(askZsh(line)).contains("node.yaml");
    }

    @Test
    void offersWhatAProgramOfOnesOwnTakes() throws IOException {
        String line = "overlay-node exec --network backend -- mkfif";
        assertThat(askBash(line)).contains("mkfifo");
        assertThat(words(askFish(line))).containsExactly("mkfifo");
        assertThat(askZsh(line)).contains("mkfifo");
    }

    @Test
    void fishAndZshShowDescriptions() throws IOException {
        assertThat(askFish("overlay-node node r")).containsExactly("rm\tRemove one or more nodes from the swarm");
        assertThat(askZsh("overlay-node node ")).contains("promote");
        assertThat(home.resolve("shown"))
                .content()
                .containsPattern("promote +-- Promote one or more workers to manager");
    }
}
