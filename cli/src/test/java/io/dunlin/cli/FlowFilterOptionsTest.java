package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class FlowFilterOptionsTest {
    private static final String STATUS = """
            {"node":"h1","dataPath":"","peers":[],"services":[],"waiting":[],"problems":[],"networks":[{"name":"n","subnets":[],\
            "endpoints":[{"name":"db.1.x7k2m9","node":"h2","addresses":[],"where":""}]}]}""";
    private static final String SERVICES = """
            {"services":[{"network":"n","name":"db","vips":[],"ports":[],"nodes":[],"backends":[]}]}""";
    private static final String FLOWS = """
            {"flows":[],"missingNodes":{},"warnings":[],"since":""}""";

    @ParameterizedTest
    @ValueSource(strings = {"flows", "trace"})
    void onlyANameThatNothingHasCausesAWarning(String command, @TempDir Path directory) throws IOException {
        try (var node = new ScriptedNode(directory, FlowFilterOptionsTest::reply)) {
            MemoryCommands.Result misspelled = node.run(command + " --endpoint d --service dbb");

            assertThat(misspelled.err()).contains("networks is named d:", "no service named dbb:");
            assertThat(misspelled.code()).isZero();
            assertThat(node.run(command + " --endpoint DB.1 --service DB").err())
                    .isEmpty();
        }
    }

    private static String reply(String request) {
        return switch (request.replaceFirst(".*\"ask\":\"(\\w+)\".*", "$1")) {
            case "status" -> STATUS;
            case "services" -> SERVICES;
            case "flows" -> FLOWS;
            default -> "{\"end\":true}";
        };
    }
}
