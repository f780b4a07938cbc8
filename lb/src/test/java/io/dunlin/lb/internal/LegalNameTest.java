package io.dunlin.lb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LegalNameTest {
    private static final Pattern GRAMMAR = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]*(\\.[A-Za-z0-9_-]+)*");

    @Test
    void agreesWithTheGrammar() {
        String alphabet = "azAZ09..._-`{@[/:é \n";
        var random = new Random(63);
        for (int i = 0; i < 50_000; i++) {
            var name = new StringBuilder();
            random.ints(random.nextInt(6), 0, alphabet.length()).forEach(index -> name.append(alphabet.charAt(index)));
            assertThat(LegalName.isLegal(name.toString()))
                    .as("%s", name)
                    .isEqualTo(GRAMMAR.matcher(name).matches());
        }
    }

    @Test
    void allowsAtMost63Characters() {
        assertThat(LegalName.isLegal("a".repeat(63))).isTrue();
        assertThat(LegalName.isLegal("a".repeat(64))).isFalse();
    }
}
