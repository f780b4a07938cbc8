package io.dunlin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.testkit.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** The files of a registry that requires a password. Its one image is busybox with an entrypoint and a health check. */
final class PrivateRegistry {
    static final String SERVER = "127.0.0.1:5000";
    static final String IMAGE = SERVER + "/box";
    static final String USER = "reader";
    static final String PASSWORD = "whimbrel-4711";

    private static final String PASSWORD_HASH = "$2b$04$abcdefghijklmnopqrstuuYV5xBye8.n0GgMcgsKX3SIM6lZagKaK";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private PrivateRegistry() {}

    /** Writes the registry's storage, and returns the configuration file for {@code docker-registry serve}. */
    static Path write(Path directory) throws IOException {
        Path storage = directory.resolve("docker/registry/v2");
        byte[] layer = layer(Files.createDirectories(directory.resolve("root")));
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(layer);
        }
        byte[] config = """
                {"architecture": "%s", "os": "linux", "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]},
                 "config": {"Entrypoint": ["false"], "Env": ["PATH=/bin"], "Healthcheck":
                     {"Test": ["CMD-SHELL", "test -e /seed/file"], "Interval": 1000000000, "Retries": 7}}}
                """.formatted(System.getProperty("os.arch").replace("aarch64", "arm64"), digest(layer))
                .getBytes(UTF_8);
        byte[] manifest = """
                {"schemaVersion": 2, "mediaType": "application/vnd.docker.distribution.manifest.v2+json",
                 "config": {"mediaType": "application/vnd.docker.container.image.v1+json", "size": %d, "digest": "sha256:%s"},
                 "layers": [{"mediaType": "application/vnd.docker.image.rootfs.diff.tar.gzip", "size": %d, "digest": "sha256:%s"}]}
                """.formatted(
                        config.length, digest(config), compressed.size(), digest(compressed.toByteArray()))
                .getBytes(UTF_8);
        store(storage, "_layers", config);
        store(storage, "_layers", compressed.toByteArray());
        store(storage, "_manifests/revisions", manifest);
        link(storage, "_manifests/tags/latest/current", manifest);
        Path users = Files.writeString(directory.resolve("htpasswd"), USER + ":" + PASSWORD_HASH + "\n");
        return Files.writeString(directory.resolve("config.yml"), """
                version: 0.1
                storage: {filesystem: {rootdirectory: "%s"}}
                http: {addr: "%s"}
                auth: {htpasswd: {realm: test, path: "%s"}}
                """.formatted(directory, SERVER, users));
    }

    private static byte[] layer(Path root) throws IOException {
        Program.run(TIMEOUT, List.of("sh", "-ec", """
                        cd "$0"
                        mkdir bin tmp seed empty
                        cp /bin/busybox bin
                        for name in $(bin/busybox --list); do [ -e "bin/$name" ] || ln -s busybox "bin/$name"; done
                        echo seeded | tee seed/file >empty/file
                        tar -cf ../layer.tar .
                        """, root.toString())).orFail();
        return Files.readAllBytes(root.resolveSibling("layer.tar"));
    }

    private static void store(Path storage, String kind, byte[] content) throws IOException {
        String digest = digest(content);
        Path blob = storage.resolve("blobs/sha256/" + digest.substring(0, 2) + "/" + digest);
        Files.write(Files.createDirectories(blob).resolve("data"), content);
        link(storage, kind + "/sha256/" + digest, content);
    }

    private static void link(Path storage, String name, byte[] content) throws IOException {
        Path directory = Files.createDirectories(storage.resolve("repositories/box/" + name));
        Files.writeString(directory.resolve("link"), "sha256:" + digest(content));
    }

    private static String digest(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
