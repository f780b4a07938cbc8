package io.dunlin.compatibility.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Generates what the pages say about each row of {@link NodeSettings}, and leaves their other lines as they are. */
class SettingsPagesTest {
    @Test
    void thePageOfTheFileMatchesTheTable() throws IOException {
        check("docs/reference/node-yaml.md", (lines, setting) -> {
            if (setting.yaml().isEmpty()) {
                return;
            }
            List<String> table = tableBelow(lines, section(setting).isEmpty() ? "Top level" : section(setting));
            String same = setting.isSameOnAllNodes() ? " yes |" : " |";
            put(
                    table,
                    row(key(setting), setting.defaultText(), setting.type().values(), description(setting))
                            + (table.getFirst().endsWith("| Same |") ? same : ""));
        });
    }

    @Test
    void thePageOfTheAgentMatchesTheTable() throws IOException {
        check("docs/reference/agent.md", (lines, setting) -> {
            if (setting.option().isEmpty()) {
                return;
            }
            // The notes on a key of the file appear only on its page.
            String text = (setting.yaml().isEmpty() ? description(setting) : setting.help()) + " Takes "
                    + setting.type().values();
            if (setting.yaml().isEmpty()) {
                text += ". Refused with `config`";
            } else {
                String anchor = section(setting).isEmpty()
                        ? "top-level"
                        : section(setting).toLowerCase(Locale.ROOT);
                text += ". See [`" + setting.yaml() + "`](node-yaml.md#" + anchor + ")";
                text += setting == NodeSettings.CLUSTER ? "" : ", and set that instead if you use `config`";
            }
            text += setting.isDecidedBySwarm() ? ". Refused with `token-file`" : "";
            put(
                    tableBelow(lines, "Options"),
                    row(setting.option(), setting.defaultText().replace("none", "None"), text));
        });
    }

    /** The comments of this file must fit a terminal, so a line is only added, and may then be shortened. */
    @Test
    void theFileInTheHelpOfRunHasEveryKey() throws IOException {
        check("daemon/src/main/resources/io/dunlin/daemon/config/node.yaml", (lines, setting) -> {
            if (setting.yaml().isEmpty()) {
                return;
            }
            boolean isTop = section(setting).isEmpty();
            List<String> keys = isTop ? lines : block(lines, indexOf(lines, section(setting) + ":", 0) + 1, " ");
            String start = (isTop ? "" : "  ") + key(setting) + ":";
            if (keys.stream().noneMatch(line -> line.startsWith(start))) {
                keys.add("%-28s # %s".formatted(start + " " + setting.example(), setting.help()));
            }
        });
    }

    private static void check(String name, BiConsumer<List<String>, Setting<?>> update) throws IOException {
        Path page = Page.PROJECT.resolve(name);
        var lines = new ArrayList<>(Files.readAllLines(page));
        NodeSettings.all().forEach(setting -> update.accept(lines, setting));
        Path generated = Files.write(Path.of("target").resolve(page.getFileName()), lines);

        assertThat(page)
                .as("the page is out of date; to update it, run: cp testing/compatibility/%s %s", generated, name)
                .hasSameTextualContentAs(generated);
    }

    private static String section(Setting<?> setting) {
        return setting.yaml().substring(0, Math.max(0, setting.yaml().indexOf('.')));
    }

    private static String key(Setting<?> setting) {
        return setting.yaml().substring(setting.yaml().indexOf('.') + 1);
    }

    private static String description(Setting<?> setting) {
        return (setting.help() + " " + setting.notes()).strip();
    }

    private static String row(String key, String... cells) {
        return "| `" + key + "` | " + String.join(" | ", cells) + " |";
    }

    /** Replaces the row with the same first cell, or else appends the row. */
    private static void put(List<String> table, String row) {
        String start = row.substring(0, row.indexOf(" | ") + 2);
        if (table.stream().anyMatch(line -> line.startsWith(start))) {
            table.set(indexOf(table, start, 0), row);
        } else {
            table.add(row);
        }
    }

    private static List<String> tableBelow(List<String> lines, String heading) {
        return block(lines, indexOf(lines, "|", indexOf(lines, "## " + heading, 0)), "|");
    }

    /** Returns a modifiable view of the consecutive lines that start with a prefix. */
    private static List<String> block(List<String> lines, int first, String prefix) {
        int end = first;
        while (end < lines.size() && lines.get(end).startsWith(prefix)) {
            end++;
        }
        return lines.subList(first, end);
    }

    private static int indexOf(List<String> lines, String prefix, int from) {
        for (int i = from; i < lines.size(); i++) {
            if (lines.get(i).startsWith(prefix)) {
                return i;
            }
        }
        throw new AssertionError("no line starts with " + prefix);
    }
}
