package io.dunlin.node.state.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.log.PrintableText;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The problems that a node announces for the managers. Only a node with problems has a row, whose key is its name:
 * <pre>
 * version (1) │ omitted (4) │ count (1) │ each: kind, subject and detail, each: length (2), UTF-8
 * </pre>
 *
 * <p>Later versions may append fields, which this version skips.
 *
 * @param problems are shortened and made printable, because managers show them, and do not trust their nodes
 * @param omitted the number of further problems
 */
public record HealthRecord(List<Problem> problems, int omitted) {
    public static final String TABLE = "health";
    public static final int MAX_PROBLEMS = 8;

    // In characters, which take at most three bytes each. A row therefore has less than 16 KiB.
    private static final int MAX_SUBJECT = 120;
    private static final int MAX_DETAIL = 500;

    private static final int VERSION = 1;

    public HealthRecord {
        omitted = Math.clamp((long) omitted + Math.max(0, problems.size() - MAX_PROBLEMS), 0, Integer.MAX_VALUE);
        problems = problems.stream()
                .limit(MAX_PROBLEMS)
                .map(each -> new Problem(
                        Problem.KINDS.contains(each.kind()) ? each.kind() : Problem.ERROR,
                        shorten(each.subject(), MAX_SUBJECT),
                        shorten(each.detail(), MAX_DETAIL)))
                .toList();
    }

    private static String shorten(String text, int max) {
        String printable = PrintableText.of(text);
        return printable.length() <= max ? printable : printable.substring(0, max - 1) + "…";
    }

    public Bytes encode() {
        var out = new RecordWriter()
                .number(VERSION, 1)
                .number(omitted, Integer.BYTES)
                .number(problems.size(), 1);
        for (Problem problem : problems) {
            for (String text : List.of(problem.kind(), problem.subject(), problem.detail())) {
                byte[] utf8 = text.getBytes(UTF_8);
                out.number(utf8.length, Short.BYTES).raw(Bytes.wrap(utf8));
            }
        }
        return out.bytes();
    }

    /** Decodes an untrusted value. Returns empty if it is malformed. */
    public static Optional<HealthRecord> decode(Bytes value) {
        var in = new RecordReader(value);
        long version = in.number(1);
        int omitted = (int) in.number(Integer.BYTES);
        var problems = new ArrayList<Problem>();
        for (long left = in.number(1); left > 0 && !in.isMalformed(); left--) {
            problems.add(new Problem(text(in), text(in), text(in)));
        }
        return in.isMalformed() || version < VERSION
                ? Optional.empty()
                : Optional.of(new HealthRecord(problems, omitted));
    }

    private static String text(RecordReader in) {
        return new String(in.raw((int) in.number(Short.BYTES)).array(), UTF_8);
    }
}
