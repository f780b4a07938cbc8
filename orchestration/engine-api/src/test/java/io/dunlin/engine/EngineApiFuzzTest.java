package io.dunlin.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Connection;
import java.io.IOException;
import java.net.SocketException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/**
 * Sends arbitrary bytes to the API of an in-memory swarm. It must answer in HTTP or not at all, end the connection, meet
 * no unexpected exception, and send the engine nothing about the swarm.
 */
class EngineApiFuzzTest {
    private static ApiFixture api;

    @BeforeAll
    static void start() throws IOException {
        api = ApiFixture.start();
        api.startEngine();
    }

    @AfterAll
    static void stop() throws IOException {
        api.close();
    }

    @FuzzTest
    void answersOrRefusesAnyBytes(byte[] bytes) throws IOException {
        try (Connection client = api.connect()) {
            client.send(bytes).shutdownOutput();
            String answer = client.readToEnd();
            assertThat(answer.isEmpty() || answer.startsWith("HTTP/1.1 "))
                    .as(answer)
                    .isTrue();
        } catch (SocketException e) {
            // The server closed a cancelled stream without reading the rest of the input.
        }
        api.log()
                .removeIf(line ->
                        !line.contains(" failed with ") || line.contains("an in-memory swarm does not support"));
        assertThat(api.log()).isEmpty();
        assertThat(api.engine().takeRequests())
                .noneMatch(line ->
                        line.matches("\\S+ (/v[0-9.]+)?/+(swarm|nodes|services|tasks|secrets|configs)([/?].*)?"));
    }
}
