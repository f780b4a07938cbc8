package io.dunlin.agent.options;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

class AgentOptionsFuzzTest {
    /** Tries the text as the whole flag, and as the value of each option in the flag and in the environment. */
    @FuzzTest
    void anyTextIsAcceptedOrRefusedInOneLine(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        check(text, Map.of());
        for (Option option : Option.ALL) {
            check(option.key() + "=" + text, Map.of());
            check("", Map.of(option.variable(), text));
        }
    }

    private static void check(String flag, Map<String, String> environment) {
        try {
            AgentOptions options = AgentOptions.parse(flag, environment);
            options.join().forEach(member -> TypedAddress.parse(member, 1));
            assertThat(options.waitLimit().filter(Duration::isNegative)).isEmpty();
        } catch (BadInput e) {
            assertThat(e.getMessage()).isNotBlank().doesNotContain("\n");
        }
    }
}
