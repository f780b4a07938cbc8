package io.dunlin.cli;

import java.util.List;
import java.util.Map;

/** Generates the zsh completion script, which shows a description beside each candidate. */
final class ZshCompletion {
    private static final String COMPLETE = """
            _overlay_node() {
                local -a entries offers
                local entry name rest at= takes=- argument=- what word=$words[CURRENT] before=$words[CURRENT-1] i
                if [[ $word == --*=* ]]; then
                    before=${word%%=*} word=${word#*=}
                    compset -P 1 '*='
                fi
                _overlay_node_entries ''
                for ((i = 2; i < CURRENT; i++)); do
                    if [[ $words[i] == -- ]]; then # the remaining words belong to another program
                        shift $i words
                        ((CURRENT -= i))
                        _normal
                        return
                    fi
                    ! _overlay_node_entries "$at$words[i]" || at+="$words[i] "
                done
                for entry in $entries; do
                    name=${entry%%:*} rest=${entry#*:}
                    if [[ -z $name ]]; then
                        argument=${rest%%:*} what=${what:-${rest#*:}}
                    elif [[ $name == "$before" ]]; then
                        takes=${rest%%:*} what=${rest#*:}
                    fi
                    [[ -z $name || $name == -* && $word != -* ]] || offers+=("$name:${rest#*:}")
                done
                [[ $takes != - || $word == -* ]] || takes=$argument
                case $takes in
                -) _describe overlay-node offers ;;
                /) _files ;;
                \\*) _message "$what" ;;
                *) compadd -- ${=takes} ;;
                esac
            }
            # When autoloaded from fpath, this file is the completion function; when sourced, it registers the function.
            if [[ $funcstack[1] == _overlay-node ]]; then
                _overlay_node "$@"
            else
                compdef _overlay_node overlay-node
            fi
            """;

    private ZshCompletion() {}

    static String script(Map<String, List<String>> table) {
        return "#compdef overlay-node\n"
                + "# zsh completion for overlay-node. See \"overlay-node completion --help\" for how to install it.\n"
                + BashCompletion.entries(table) + COMPLETE;
    }
}
