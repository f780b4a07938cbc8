package io.dunlin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.ServiceMapReply;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlowTextTest {
    @Test
    void theCommentsOfASuggestionHaveNoShellSyntax() {
        String text = "a;$(b)`c`|d&'e\"\n>f!";
        var service = new ServiceMapReply.Service("shop", text, List.of(), "open", "idle", "", List.of(text));
        var map = new ServiceMapReply(List.of(service), List.of(), List.of(text), Instant.EPOCH.toString(), 1);

        assertThat(FlowText.suggestions(map, Instant.EPOCH))
                .endsWith("# Incomplete: abcdef", "", "# shop/abcdef", "# abcdef");
    }

    @Test
    void onlyAServiceWithoutNotesIsSaidToNeedNoRules() {
        var idle = new ServiceMapReply.Service("shop", "idle", List.of(), "open", "idle", "", List.of());
        var old = new ServiceMapReply.Service("shop", "old", List.of(), "open", "idle", "", List.of("Unknown."));
        var map = new ServiceMapReply(List.of(idle, old), List.of(), List.of(), Instant.EPOCH.toString(), 1);

        assertThat(FlowText.suggestions(map, Instant.EPOCH))
                .endsWith("# shop/idle: no rules to suggest", "", "# shop/old", "# Unknown.");
    }
}
