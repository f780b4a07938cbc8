package io.dunlin.runners.containers.firewall;

import java.util.ArrayList;
import java.util.List;

/**
 * One rule, as iptables-save prints it. Words keep their quotes.
 *
 * @param text the rule on one line
 * @param matches the conditions. The first holds the built-in ones, and has no module
 * @param target the target or chain, or empty if the rule only counts
 * @param action all words from {@code -j} or {@code -g} on
 */
record Rule(String text, List<Match> matches, String target, String action) {
    /** The module of a rule whose conditions could not be parsed. */
    static final String UNREADABLE = "unreadable text";

    record Match(String module, List<Option> options) {}

    /** @param value the option's arguments, separated by spaces */
    record Option(boolean isNegated, String name, String value) {
        @Override
        public String toString() {
            return ((isNegated ? "! " : "") + name + " " + value).strip();
        }
    }

    /** Parses the words of a line that starts with {@code -A CHAIN}. */
    static Rule parse(List<String> words) {
        String line = String.join(" ", words);
        if (!words.stream().skip(2).allMatch(SavedTable::isRestorable)
                || words.getLast().equals("!")) {
            return unreadable(line);
        }
        var matches = new ArrayList<>(List.of(new Match("", new ArrayList<>())));
        int at = 2;
        while (at < words.size()
                && !words.get(at).equals("-j")
                && !words.get(at).equals("-g")) {
            boolean isNegated = words.get(at).equals("!");
            at += isNegated ? 1 : 0;
            String name = words.get(at++);
            int first = at;
            at += name.equals("--comment") && at < words.size() ? 1 : 0; // A comment can look like an option.
            while (at < words.size()
                    && !words.get(at).startsWith("-")
                    && !words.get(at).equals("!")) {
                at++;
            }
            String value = String.join(" ", words.subList(first, at));
            if (name.equals("-m")) {
                matches.add(new Match(value, new ArrayList<>()));
            } else {
                matches.getLast().options().add(new Option(isNegated, name, value));
            }
        }
        String target = at + 1 < words.size() ? words.get(at + 1) : "";
        return new Rule(line, matches, target, String.join(" ", words.subList(at, words.size())));
    }

    /** Returns a rule that may or may not match any packet. Its target comes last, so that is still known. */
    static Rule unreadable(String line) {
        List<String> words = List.of(line.split(" ", -1));
        int at = Math.max(words.lastIndexOf("-j"), words.lastIndexOf("-g"));
        boolean hasTarget = at >= 0 && at + 1 < words.size();
        return new Rule(
                line,
                List.of(new Match("", List.of()), new Match(UNREADABLE, List.of())),
                hasTarget ? words.get(at + 1) : "",
                hasTarget ? words.get(at) + " " + words.get(at + 1) : "");
    }

    boolean isGoto() {
        return action.startsWith("-g");
    }

    /** Returns the name of the rule's protocol, or an empty string if it has none. */
    String protocol() {
        return matches.getFirst().options().stream()
                .filter(option -> option.name().equals("-p"))
                .map(Option::value)
                .findFirst()
                .orElse("");
    }
}
