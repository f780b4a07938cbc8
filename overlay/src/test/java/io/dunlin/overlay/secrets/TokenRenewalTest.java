package io.dunlin.overlay.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TokenRenewalTest {
    private final List<String> presented = new ArrayList<>();
    private final List<String> reports = new ArrayList<>();
    private String latest = "first";
    private TokenRenewal.Managers managers = _ -> Optional.of("name");
    private final TokenRenewal renewal = new TokenRenewal(() -> latest, latest, this::moveTo, reports::add);

    private Optional<String> moveTo(String token) throws IOException {
        presented.add(token);
        return managers.moveTo(token);
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            renewal.step();
        }
    }

    @Test
    void aNewTokenIsPresentedUntilTheManagersAcceptIt() {
        steps(2);
        latest = "second";
        managers = _ -> Optional.empty();
        steps(2);
        assertThat(renewal.problems()).isEmpty();
        managers = _ -> Optional.of("next");
        steps(3);

        assertThat(presented).containsExactly("second", "second", "second");
        assertThat(reports).containsExactly("this node now uses token next");
    }

    @Test
    void aRepeatedRefusalIsAProblemUntilTheOldTokenIsBack() {
        latest = "second";
        managers = _ -> {
            throw new IOException("it lacks a service");
        };
        steps(1);
        assertThat(renewal.problems()).isEmpty();
        steps(1);
        assertThat(renewal.problems()).singleElement().asString().contains("it lacks a service");

        latest = "first";
        steps(1);
        assertThat(renewal.problems()).isEmpty();
        assertThat(reports).isEmpty();
    }
}
