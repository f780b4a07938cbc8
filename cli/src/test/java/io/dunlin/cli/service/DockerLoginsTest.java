package io.dunlin.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.spec.RegistryLogin;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class DockerLoginsTest {
    @TempDir
    private Path directory;

    private Optional<RegistryLogin> find(String config, String image) throws IOException {
        Files.writeString(directory.resolve("config.json"), config.replace('\'', '"'));
        return new DockerLogins(Map.of("DOCKER_CONFIG", directory.toString(), "PATH", directory.toString()))
                .find(image);
    }

    private void installHelper(String name, String script) throws IOException {
        Path file =
                Files.writeString(directory.resolve("docker-credential-" + name), "#!/bin/sh\nread server\n" + script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @ParameterizedTest
    @CsvSource({
        "nginx:1.27, docker.io",
        "ada/web, docker.io",
        "index.docker.io/ada/web, docker.io",
        "localhost/web, localhost",
        "registry:5000/web:1, registry:5000",
        "R.example/a/b@sha256:00, r.example"
    })
    void theRegistryIsTheImagesFirstComponentIfThatIsAHost(String image, String registry) {
        assertThat(DockerLogins.registry(image)).isEqualTo(registry);
    }

    @Test
    void onlyTheCredentialsOfTheImagesRegistryAreFound() throws IOException {
        // The value of "auth" is "ada:a:b".
        String config = "\uFEFF{'auths':{'https://index.docker.io/v1/':{'auth':'YWRhOmE6Yg=='},"
                + "'https://r.example/v2/':{'auth':'Og==','identitytoken':'t'},'empty.example':{}}}";
        assertThat(find(config, "ada/web")).contains(RegistryLogin.ofPassword("docker.io", "ada", "a:b"));
        assertThat(find(config, "r.example/web")).contains(RegistryLogin.ofToken("r.example", "t"));
        assertThat(find(config, "r.example:5000/web")).isEmpty();
        assertThat(find(config, "empty.example/web")).isEmpty();
        assertThat(find("", "web")).isEmpty();
        assertThat(new DockerLogins(Map.of("HOME", directory.toString())).find("web"))
                .isEmpty();
    }

    @Test
    void aRegistrysHelperTakesPrecedenceOverTheStore() throws IOException {
        installHelper(
                "store",
                "[ $server = no.example ] && { echo credentials not found in native keychain; exit 1; }\n"
                        + "echo '{\"Username\":\"ada\",\"Secret\":\"'$server'\"}'");
        installHelper("cloud", "echo '{\"Username\":\"<token>\",\"Secret\":\"t\"}'");
        String config = "{'credsStore':'store','credHelpers':{'r.example':'cloud'}}";
        assertThat(find(config, "web"))
                .contains(RegistryLogin.ofPassword("docker.io", "ada", "https://index.docker.io/v1/"));
        assertThat(find(config, "r.example/web")).contains(RegistryLogin.ofToken("r.example", "t"));
        assertThat(find(config, "no.example/web")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'auths':{'docker.io':{'auth':hunter2}}}    | config.json:1: invalid JSON
            {'auths':{'docker.io':{'auth':'hunter2!'}}} | invalid "auth" for docker.io
            {'credsStore':'absent'}                     | docker-credential-absent is not in PATH
            {'credsStore':'failing'}                    | exited with code 3
            {'credsStore':'garbled'}                    | printed invalid JSON
            """)
    void errorsNeverContainAPassword(String config, String message) throws IOException {
        installHelper("failing", "echo hunter2; exit 3");
        installHelper("garbled", "echo hunter2");
        assertThatThrownBy(() -> find(config, "web"))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }
}
