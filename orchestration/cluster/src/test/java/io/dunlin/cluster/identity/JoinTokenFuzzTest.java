package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;

/**
 * Parses arbitrary text as a join token. The text must be rejected without appearing in the error, or survive a round
 * trip.
 */
class JoinTokenFuzzTest {
    @FuzzTest
    void readsAnyText(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        try {
            JoinToken token = JoinToken.parse(text);
            assertThat(token.format()).isEqualTo(text.strip());
            assertThat(token.isScoped()).isEqualTo(text.contains("-scoped-"));
            assertThat(JoinToken.parse(token.format())).isEqualTo(token);
        } catch (IllegalArgumentException e) {
            assertThat(e.getMessage())
                    .matches("invalid (join token: expected 85|scoped token: expected 90) characters.*")
                    .doesNotContainPattern("[0-9a-z]{25}");
        }
    }
}
