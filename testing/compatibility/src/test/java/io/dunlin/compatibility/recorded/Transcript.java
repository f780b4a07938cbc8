package io.dunlin.compatibility.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** What happens in each step of a scenario, as text. */
final class Transcript {
    private static final boolean IS_RECORDING = Boolean.getBoolean("dunlin.record");
    private static final int DIGEST_BYTES = 3;
    private static final int DIGESTS_PER_LINE = 16;
    private static final int MAX_LINE_LENGTH = 2000;

    private final String name;
    private final List<StringBuilder> steps = new ArrayList<>();

    Transcript(String name) {
        this.name = name;
        step("set up");
    }

    /** Begins the next step. */
    void step(String title) {
        steps.add(new StringBuilder("step " + steps.size() + ": " + title + "\n"));
    }

    /** Adds a line to the current step. */
    void add(String line) {
        String shown = line.length() <= MAX_LINE_LENGTH
                ? line
                : line.substring(0, MAX_LINE_LENGTH) + "... " + digest(line.getBytes(StandardCharsets.UTF_8));
        steps.getLast().append("  ").append(shown.replace("\n", "\\n")).append('\n');
    }

    static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    /** Fails at the first step that differs from the recording. */
    void assertMatchesRecording() throws IOException {
        Path full = Files.createDirectories(Path.of("target", "transcripts")).resolve(name + ".txt");
        Files.writeString(full, String.join("", steps));
        List<String> digests = steps.stream()
                .map(step -> digest(step.toString().getBytes(StandardCharsets.UTF_8)))
                .toList();
        Path recording = Path.of("recorded", name + ".txt");
        if (IS_RECORDING) {
            record(recording, digests);
        }
        List<String> recorded = List.of(Files.readString(recording).strip().split("\\s+"));
        for (int i = 0; i < Math.min(digests.size(), recorded.size()); i++) {
            assertThat(digests.get(i))
                    .withFailMessage("%s differs from %s in %s", full, recording, steps.get(i))
                    .isEqualTo(recorded.get(i));
        }
        assertThat(digests.size()).as("steps of %s", full).isEqualTo(recorded.size());
    }

    private static void record(Path recording, List<String> digests) throws IOException {
        var lines = new ArrayList<String>();
        for (int i = 0; i < digests.size(); i += DIGESTS_PER_LINE) {
            lines.add(String.join(" ", digests.subList(i, Math.min(i + DIGESTS_PER_LINE, digests.size()))));
        }
        Files.write(recording, lines);
    }
}
