package io.dunlin.agent.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IgnoredSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "dunlin.encrypted,encrypted",
        "dunlin.key-file,key-file",
        "dunlin.keyFile,key-file",
        "dunlin.key,key-file",
        "DUNLIN_PRIVATE,private",
        "io.dunlin.agent.allow.from,allow-from",
        "dunlin.encrypt,encrypted"
    })
    void aSystemPropertyIsReportedWithItsOption(String property, String option) {
        assertThat(IgnoredSettings.find("", Map.of(), Set.of(property)))
                .singleElement()
                .asString()
                .contains("system property " + property + " is ignored", "add " + option + " ");
    }

    @ParameterizedTest
    @CsvSource({"dunlin_key_file", "Dunlin_Key_File", "dunlin.key-file", "DUNLINKEYFILE", "DUNLIN-KEY-FILE"})
    void aVariableInAnotherSpellingIsReportedWithoutItsValue(String variable) {
        assertThat(IgnoredSettings.find("", Map.of(variable, "secret"), Set.of()))
                .containsExactly("the environment variable " + variable + " is ignored: use DUNLIN_KEY_FILE");
    }

    @ParameterizedTest
    @CsvSource({"KEY_FILE,''", "TOKEN_FILE,' '", "ALLOW_FROM,''", "ALLOW_FROM,' , '"})
    void anEmptySecuritySettingIsReported(String name, String value) {
        assertThat(IgnoredSettings.find("", Map.of("DUNLIN_" + name, value), Set.of()))
                .singleElement()
                .asString()
                .startsWith("DUNLIN_" + name + " is empty");
    }

    @Test
    void effectiveAndUnrelatedSettingsAreNotReported() {
        Map<String, String> environment = Map.of(
                "DUNLIN_KEY_FILE",
                "",
                "DUNLIN_PRIVATE",
                "true",
                "DUNLIN_NAME",
                "",
                "DUNLIN_TASK",
                "web.1",
                "name",
                "x");

        assertThat(IgnoredSettings.find("key-file=k", environment, Set.of("dunlin.task", "dunlin", "user.name")))
                .isEmpty();
    }

    @Test
    void aVariableForMetricsPointsToTheStatusPort() {
        assertThat(IgnoredSettings.find("", Map.of("DUNLIN_METRICS", "9464"), Set.of()))
                .singleElement()
                .asString()
                .contains("DUNLIN_STATUS_PORT");
    }
}
