package io.dunlin.overlay.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowedTokenTest {
    private static void change(Path file, FollowedToken token, String text) throws IOException {
        Files.writeString(file, text);
        token.poll();
        token.poll();
    }

    @Test
    void onlyAValidTokenReplacesTheCurrentOne(@TempDir Path directory) throws IOException {
        String next = "SWMTKN-1-" + "1".repeat(50) + "-" + "2".repeat(25);
        Path file = Files.createTempFile(directory, "secret", "");
        var reports = new ArrayList<String>();
        var token = new FollowedToken(file, "first", reports::add);
        change(file, token, next.substring(0, 30));
        assertThat(token.current()).isEqualTo("first");
        assertThat(token.problems()).hasSize(1);
        change(file, token, next);
        assertThat(token.problems()).isEmpty();
        assertThat(token.current()).isEqualTo(next);
        assertThat(reports).singleElement().asString().doesNotContain("SWMTKN");
    }
}
