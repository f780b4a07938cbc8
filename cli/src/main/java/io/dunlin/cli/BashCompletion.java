package io.dunlin.cli;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Generates the bash completion script. picocli's own generator is not used because it can mistake an option value for
 * a subcommand. For example, after {@code network ls --node node} it suggests the options of {@code node ls}.
 */
final class BashCompletion {
    private static final String COMPLETE = """
            _overlay_node() {
                local entries=() entry name rest words=() command= takes=- argument=- i
                local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]}
                if [[ $word == = ]]; then # bash splits --role=worker into three words
                    word=
                elif [[ $before == = ]]; then
                    before=${COMP_WORDS[COMP_CWORD - 2]}
                fi
                _overlay_node_entries ''
                for ((i = 1; i < COMP_CWORD; i++)); do
                    if [[ ${COMP_WORDS[i]} == -- ]]; then # the remaining words belong to another program
                        if declare -F _command_offset >/dev/null; then
                            _command_offset $((i + 1))
                        else
                            COMPREPLY=($(compgen -c -- "$word"))
                        fi
                        return
                    fi
                    ! _overlay_node_entries "$command${COMP_WORDS[i]}" || command+="${COMP_WORDS[i]} "
                done
                for entry in "${entries[@]}"; do
                    name=${entry%%:*} rest=${entry#*:}
                    if [[ -z $name ]]; then
                        argument=${rest%%:*}
                    elif [[ $name == "$before" ]]; then
                        takes=${rest%%:*}
                    fi
                    [[ -z $name || $name == -* && $word != -* ]] || words+=("$name")
                done
                [[ $takes != - || $word == -* ]] || takes=$argument
                case $takes in
                -) COMPREPLY=($(compgen -W "${words[*]}" -- "$word")) ;;
                /) COMPREPLY=() && compopt -o default ;; # use the default file name completion
                \\*) COMPREPLY=() ;;
                *) COMPREPLY=($(compgen -W "$takes" -- "$word")) ;;
                esac
            }
            complete -F _overlay_node overlay-node
            """;

    private BashCompletion() {}

    static String script(Map<String, List<String>> table) {
        return "# bash completion for overlay-node. See \"overlay-node completion --help\" for how to install it.\n"
                + entries(table) + COMPLETE;
    }

    /**
     * Generates a shell function that looks up a command in the completion table and stores its completions in
     * {@code entries}. The function returns 1 for an unknown command. The zsh script uses the same function.
     */
    static String entries(Map<String, List<String>> table) {
        return table.entrySet().stream()
                .map(command -> "    '" + command.getKey() + "')\n        entries=("
                        + CompletionTable.quoted(command.getValue(), "\n            ") + "\n        )\n        ;;\n")
                .collect(Collectors.joining(
                        "", "_overlay_node_entries() {\n    case $1 in\n", "    *) return 1 ;;\n    esac\n}\n"));
    }
}
