package io.dunlin.compatibility.api;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The promises and demands of an {@link ApiSurface} as text. Each line omits the {@link UsualDetails}.
 * <pre>
 * sample.Pool
 *   this | can be made with new | is a class
 *   new(int)
 *   open(): sample.Pool | is static | throws java.io.IOException
 * </pre>
 *
 * @param entries the details of each type and member, by the fact that it exists
 */
record ApiListing(Map<Fact, Set<String>> entries) {
    private static final String INDENT = "  ";
    private static final String SEPARATOR = " | ";
    private static final String THE_TYPE = "this";
    private static final String ENUM_CONSTANT = "is an enum constant";

    /** Marks an abstract method that the type demands, but that a supertype promises, or nobody. */
    private static final String INHERITED = "is inherited";

    /** The value of a string constant can contain separators and line ends. */
    private static final Pattern TO_ESCAPE = Pattern.compile("[%|\\p{Cntrl}]| \\z");

    private static final Pattern ESCAPED = Pattern.compile("%(\\p{XDigit}{2})");

    static ApiListing of(ApiSurface surface) {
        var entries = new TreeMap<Fact, Set<String>>();
        for (Fact fact : surface.promises()) {
            Set<String> details = entries.computeIfAbsent(fact.withDetail(""), _ -> new TreeSet<>());
            if (!fact.detail().isEmpty()) {
                details.add(fact.detail());
            }
        }
        for (Demand demand : surface.demands()) {
            Fact fact = demand.fact();
            entries.computeIfAbsent(fact.withDetail(""), _ -> new TreeSet<>(Set.of(INHERITED)))
                    .add(fact.detail().isEmpty() ? ENUM_CONSTANT : fact.detail());
        }
        return new ApiListing(entries);
    }

    /** Returns the API as the earlier side of a comparison, for which inherited members do not matter. */
    ApiSurface surface() {
        var promises = new HashSet<Fact>();
        var demands = new HashSet<Demand>();
        entries.forEach((entry, details) -> {
            if (!details.contains(INHERITED)) {
                promises.add(entry);
            }
            for (String detail : details) {
                Fact fact = entry.withDetail(detail);
                if (detail.equals(ENUM_CONSTANT)) {
                    demands.add(new Demand(entry, Fact.ofType(entry.type(), ApiSurface.ENUM)));
                } else if (detail.equals(ApiSurface.ABSTRACT)) {
                    demands.add(new Demand(fact, Fact.ofType(entry.type(), ApiSurface.EXTENSIBLE)));
                } else if (detail.startsWith(ApiSurface.PERMITS)) {
                    demands.add(new Demand(fact, Fact.ofType(entry.type(), ApiSurface.SEALED)));
                } else if (!detail.equals(INHERITED)) {
                    promises.add(fact);
                }
            }
        });
        return new ApiSurface(promises, promises, demands);
    }

    List<String> lines() {
        var lines = new ArrayList<String>();
        String type = "";
        for (var each : new TreeMap<>(entries).entrySet()) {
            Fact entry = each.getKey();
            Set<String> details = each.getValue();
            if (!entry.type().equals(type)) {
                type = entry.type();
                lines.add(type);
            }
            var fields = new ArrayList<>(List.of(entry.member().isEmpty() ? THE_TYPE : entry.member()));
            fields.addAll(details.contains(INHERITED) ? details : UsualDetails.omit(entry, details));
            lines.add(INDENT + fields.stream().map(ApiListing::escape).collect(joining(SEPARATOR)));
        }
        return lines;
    }

    /** Reverses {@link #lines}. */
    static ApiListing parse(List<String> lines) {
        var entries = new TreeMap<Fact, Set<String>>();
        String type = "";
        for (String line : lines) {
            if (!line.startsWith(INDENT)) {
                type = line;
                continue;
            }
            List<String> fields = Stream.of(line.substring(INDENT.length()).split(Pattern.quote(SEPARATOR), -1))
                    .map(ApiListing::unescape)
                    .toList();
            var entry = new Fact(type, fields.getFirst().equals(THE_TYPE) ? "" : fields.getFirst(), "");
            var listed = new TreeSet<>(fields.subList(1, fields.size()));
            entries.put(entry, listed.contains(INHERITED) ? listed : UsualDetails.restore(entry, listed));
        }
        return new ApiListing(entries);
    }

    private static String escape(String text) {
        return TO_ESCAPE
                .matcher(text)
                .replaceAll(match -> "%%%02X".formatted(match.group().codePointAt(0)));
    }

    private static String unescape(String text) {
        return ESCAPED.matcher(text)
                .replaceAll(
                        match -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(match.group(1), 16))));
    }
}
