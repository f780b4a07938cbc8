package io.dunlin.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Compares a table of results with a golden file. A table that differs is written to target/, so that it can be
 * reviewed and replace the golden file.
 */
final class ReviewedTable {
    private ReviewedTable() {}

    static void compare(String name, String table, long seed) throws IOException {
        String reviewed = "";
        try (InputStream file = ReviewedTable.class.getResourceAsStream(name)) {
            if (file != null) {
                reviewed = new String(file.readAllBytes(), UTF_8);
            }
        }
        String expected = reviewed.substring(Math.max(0, reviewed.indexOf("## ")));
        if (!table.equals(expected)) {
            Files.writeString(Path.of("target", name), table);
        }
        assertThat(table)
                .as("target/" + name + " has what was found, from seed " + seed)
                .isEqualTo(expected);
    }
}
