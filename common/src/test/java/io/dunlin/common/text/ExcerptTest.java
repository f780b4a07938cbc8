package io.dunlin.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExcerptTest {
    private static final String LONGEST = "x".repeat(Excerpt.MAX_LENGTH);

    @Test
    void onlyLongTextIsCut() {
        assertThat(Excerpt.of(LONGEST)).isEqualTo(LONGEST);
        assertThat(Excerpt.of(LONGEST + "y")).isEqualTo(LONGEST + "...");
    }

    @Test
    void aSurrogatePairIsNotSplit() {
        String start = LONGEST.substring(1);
        assertThat(Excerpt.of(start + Character.toString(0x1f426))).isEqualTo(start + "...");
    }

    @Test
    void controlCharactersAreShownAsEscapes() {
        assertThat(Excerpt.of("web\r\n" + (char) 0x1b)).isEqualTo("web\\r\\n\\u001b");
    }
}
