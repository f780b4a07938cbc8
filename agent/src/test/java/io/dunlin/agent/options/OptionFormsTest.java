package io.dunlin.agent.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.ready.PortCheck;
import io.dunlin.overlay.ready.UrlCheck;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the options whose values have several forms. */
class OptionFormsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            team=Site Reliability                | team=Site Reliability                | false
            team=Research and Development tier=1 | team=Research and Development;tier=1 | false
            a=b  c=d, Canary blue                | a=b;c=d;Canary;blue                  | false
            tier=data canary                     | tier=data;canary                     | true
            """)
    void aSpaceSeparatesLabelsOrBelongsToAValue(String text, String labels, boolean warns) {
        Map<String, String> environment = Map.of("DUNLIN_LABEL", text);
        assertThat(AgentOptions.parse("", environment))
                .isEqualTo(AgentOptions.parse("label=" + labels.replace(";", ",label="), Map.of()));
        assertThat(IgnoredSettings.find("", environment, Set.of())).hasSize(warns ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"500ms,500", "1m1s5ms,61005", "0.5s,500", "90,90000", "2m,120000", "1m30,90000"})
    void aDurationHasUnitsFromMillisecondsToHours(String text, long millis) {
        assertThat(AgentOptions.parse("wait=" + text, Map.of()).waitLimit().orElseThrow())
                .hasMillis(millis);
    }

    @Test
    void readyIsAPortOrAUrl() {
        assertThat(AgentOptions.parse("ready=8080", Map.of("DUNLIN_RELAY", "x")).ready())
                .contains(new PortCheck(8080));
        assertThat(AgentOptions.parse("ready=http://[::1]/a?b=c", Map.of()).ready())
                .contains(new UrlCheck(URI.create("http://[::1]/a?b=c")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wait=ms",
                "wait=-5ms",
                "ready=0",
                "ready=true",
                "ready=https://localhost/",
                "ready=http://db/",
                "ready=http://localhost:70000/",
                "ready=http://localhost/a b",
                "ready=http://localhost:80@db/"
            })
    void otherFormsAreRefused(String option) {
        assertThatThrownBy(() -> AgentOptions.parse(option, Map.of())).isInstanceOf(BadInput.class);
    }
}
