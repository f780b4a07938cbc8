package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.node.reconcile.StateDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a configuration reload: the changes that were applied or, for a dry run, would be applied.
 *
 * @param needsRestart the configuration keys whose new values take effect only after a restart
 * @param waiting the networks, endpoints and services that are still pending
 * @param keyFile lines about a change of the key file and about retiring keys, or null if there are none
 */
public record ReloadReply(
        List<Item> removed,
        List<Item> added,
        List<Item> changed,
        List<String> needsRestart,
        List<Item> waiting,
        @JsonSetter(nulls = Nulls.SET) @Nullable List<String> keyFile) {
    /**
     * The maximum number of entries that {@link #lines} prints per category (removed, added, changed, pending). Further
     * entries are summarized as a count.
     */
    private static final int MAX_LISTED = 20;

    /**
     * A network, local endpoint, remote endpoint or service affected by the reload.
     *
     * @param kind {@code network}, {@code endpoint}, {@code remote}, {@code service}, {@code port} or {@code policy}
     * @param why the reason why the resource is still pending, or null if it is not pending
     */
    public record Item(
            String kind,
            String network,
            String name,

            @Nullable String why) {
        static Item of(StateDiff.ResourceId item, @Nullable String why) {
            return new Item(item.kind().name().toLowerCase(Locale.ROOT), item.network(), item.name(), why);
        }

        String format() {
            return kind + " " + (kind.equals("network") ? name : network + "/" + name)
                    + (why == null ? "" : ": " + why);
        }
    }

    public static ReloadReply of(FileReload.Outcome outcome) {
        return new ReloadReply(
                items(outcome.difference().removed()),
                items(outcome.difference().added()),
                items(outcome.difference().changed()),
                outcome.needsRestart(),
                outcome.waiting().stream()
                        .map(each -> Item.of(each.item(), each.why()))
                        .toList(),
                outcome.keyFile().isEmpty() ? null : outcome.keyFile());
    }

    private static List<Item> items(List<StateDiff.ResourceId> items) {
        return items.stream().map(item -> Item.of(item, null)).toList();
    }

    /**
     * Returns a human-readable summary. The daemon logs it after a reload, and the {@code reload} command prints it.
     */
    public List<String> lines() {
        var lines = new ArrayList<String>();
        add(lines, "removed: ", removed);
        add(lines, "added: ", added);
        add(lines, "changed: ", changed);
        add(lines, "waits: ", waiting);
        if (lines.isEmpty()) {
            lines.add("no changes to networks, endpoints or services");
        }
        if (keyFile != null) {
            lines.addAll(keyFile);
        }
        if (!needsRestart.isEmpty()) {
            lines.add("needs a restart: " + String.join(", ", needsRestart));
        }
        return lines;
    }

    private static void add(List<String> lines, String what, List<Item> items) {
        items.stream().limit(MAX_LISTED).forEach(item -> lines.add(what + item.format()));
        if (items.size() > MAX_LISTED) {
            lines.add(what + (items.size() - MAX_LISTED) + " more");
        }
    }
}
