package io.dunlin.cli;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Generates the fish completion script, which shows a description beside each candidate. */
final class FishCompletion {
    private static final String COMPLETE = """
            function __overlay_node
                set -l words (commandline -opc)
                set -l word (commandline -ct)
                set -l before $words[-1]
                set -l prefix
                set -l command
                set -l takes -
                set -l argument -
                if string match -q -- '--*=*' $word
                    set before (string replace -r '=.*' '' -- $word)
                    set prefix $before=
                end
                set -e words[1]
                set -l entries (__overlay_node_entries '')
                while set -q words[1]
                    if test "$words[1]" = -- # the remaining words belong to another program
                        set -e words[1]
                        complete -C (string join ' ' -- (string escape -- $words) $word)
                        return
                    end
                    if set -l found (__overlay_node_entries "$command$words[1]")
                        set entries $found
                        set command "$command$words[1] "
                    end
                    set -e words[1]
                end
                for entry in $entries
                    set -l fields (string split -m 2 : -- $entry)
                    if test -z "$fields[1]"
                        set argument $fields[2]
                    else if test "$fields[1]" = "$before"
                        set takes $fields[2]
                    end
                end
                if test "$takes" = - && not string match -q -- '-*' $word
                    set takes $argument
                end
                switch "$takes"
                    case -
                        string match -r -v -- (string match -q -- '-*' $word; and echo '^:'; or echo '^[:-]') $entries |
                            string replace -r ':[^:]*:' \\t
                    case /
                        __fish_complete_path (string replace -- "$prefix" '' $word) | string replace -r '^' -- "$prefix"
                    case '\\\\*'
                    case '*'
                        printf '%s\\n' "$prefix"(string split ' ' -- $takes)
                end
            end
            complete -c overlay-node -f -a '(__overlay_node)'
            """;

    private FishCompletion() {}

    static String script(Map<String, List<String>> table) {
        return "# fish completion for overlay-node. See \"overlay-node completion --help\" for how to install it.\n"
                + entries(table) + COMPLETE;
    }

    /**
     * Generates a fish function that looks up a command in the completion table and prints its completions. The
     * function returns 1 for an unknown command.
     */
    private static String entries(Map<String, List<String>> table) {
        return table.entrySet().stream()
                .map(command -> "        case '" + command.getKey() + "'\n            printf '%s\\n'"
                        + CompletionTable.quoted(command.getValue(), " \\\n                ") + "\n")
                .collect(Collectors.joining(
                        "",
                        "function __overlay_node_entries\n    switch \"$argv[1]\"\n",
                        "        case '*'\n            return 1\n    end\nend\n"));
    }
}
