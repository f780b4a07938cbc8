package io.dunlin.runners.containers.firewall;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the output of iptables-save. That program quotes free text, but leaves its line breaks as they are, and prints names without
 * any quoting. So a rule ends at a line feed outside free text, and a rule with a name that would need quoting is unreadable.
 */
final class SavedTable {
    /** The options whose text can have line breaks. Any other quote that is open at the end of its line is part of a name. */
    private static final Set<String> FREE_TEXT = Set.of("--comment", "--log-prefix", "--nflog-prefix");

    private static final Pattern WORD = Pattern.compile("[^ \\n]++");
    private static final Pattern QUOTED = Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"(?![^ \\n])", Pattern.DOTALL);

    private final String saved;
    private final Matcher word;
    private final Matcher quoted;
    private int at;

    private SavedTable(String saved) {
        this.saved = saved;
        this.word = WORD.matcher(saved);
        this.quoted = QUOTED.matcher(saved);
    }

    /**
     * Returns the rules of a table by their chain, including the chains that are empty. A line that is not understood makes the rule
     * before it unreadable, because it may be the rest of that rule.
     *
     * @throws IllegalArgumentException if there is no rule before such a line
     */
    static Map<String, List<Rule>> parse(String saved) {
        var chains = new LinkedHashMap<String, List<Rule>>();
        var table = new SavedTable(saved);
        List<Rule> last = List.of();
        while (table.at < saved.length()) {
            List<String> words = table.nextLine();
            String first = words.isEmpty() ? "#" : words.getFirst();
            if (first.equals("-A") && words.size() > 1) {
                last = chains.computeIfAbsent(words.get(1), _ -> new ArrayList<>());
                last.add(Rule.parse(words));
            } else if (first.startsWith(":") && last.isEmpty()) {
                chains.put(first.substring(1), new ArrayList<>());
            } else if (!isFraming(words, !last.isEmpty())) {
                String line = String.join(" ", words);
                if (last.isEmpty()) {
                    throw new IllegalArgumentException("unexpected line \"" + line + "\"");
                }
                last.add(Rule.unreadable(last.removeLast().text() + " " + line));
            }
        }
        return chains;
    }

    private static boolean isFraming(List<String> words, boolean followsRule) {
        if (words.isEmpty() || words.equals(List.of("COMMIT"))) {
            return true;
        }
        return followsRule
                ? words.getFirst().equals("#") && !words.contains("-j") && !words.contains("-g")
                : words.getFirst().startsWith("#") || words.getFirst().startsWith("*");
    }

    /** Returns the words up to the next line feed outside free text. Words keep their quotes, and line breaks become spaces. */
    private List<String> nextLine() {
        var words = new ArrayList<String>();
        while (at < saved.length() && saved.charAt(at) != '\n') {
            boolean isFreeText = !words.isEmpty() && FREE_TEXT.contains(words.getLast());
            if (startsHere(quoted) && (isFreeText || quoted.group().indexOf('\n') < 0)) {
                words.add(quoted.group().replace('\n', ' ').replace('\r', ' '));
                at = quoted.end();
            } else if (startsHere(word)) {
                words.add(word.group());
                at = word.end();
            } else {
                at++;
            }
        }
        at++;
        return words;
    }

    private boolean startsHere(Matcher matcher) {
        return matcher.region(at, saved.length()).lookingAt();
    }

    /** Returns whether iptables-restore would read a word back as it is. */
    static boolean isRestorable(String word) {
        return QUOTED.matcher(word).matches() || word.chars().noneMatch(c -> c == '"' || c < ' ');
    }
}
