package io.dunlin.engine.system;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.host.SystemName;
import io.dunlin.engine.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes this host and this program in Docker's terms, for a node that has no container engine to ask. */
final class Platform {
    private static final Pattern MEMORY = Pattern.compile("MemTotal:\\s+(\\d+) kB");

    private Platform() {}

    static String dunlinVersion() {
        return Objects.requireNonNullElse(Platform.class.getPackage().getImplementationVersion(), "unpackaged");
    }

    /** Returns Go's name of the operating system. */
    static String os() {
        String word = System.getProperty("os.name").toLowerCase(Locale.ROOT).split(" ", 2)[0];
        return word.equals("mac") ? "darwin" : word;
    }

    /** Returns an answer to {@code /version} without the API versions. */
    static ObjectNode version() {
        String architecture = System.getProperty("os.arch");
        ObjectNode version = Json.object();
        version.putObject("Platform").put("Name", "Dunlin");
        return version.put("Version", dunlinVersion())
                .put("Os", os())
                .put("Arch", architecture.equals("aarch64") ? "arm64" : architecture)
                .put("KernelVersion", System.getProperty("os.version"));
    }

    /** Returns an answer to {@code /info} without the section {@code Swarm}. */
    static ObjectNode info() throws IOException {
        String architecture = System.getProperty("os.arch");
        Matcher memory = MEMORY.matcher(readIfPresent("/proc/meminfo"));
        ObjectNode info = Json.object()
                .put("Name", SystemName.read().orElse(""))
                .put("ServerVersion", dunlinVersion())
                .put("OperatingSystem", System.getProperty("os.name"))
                .put("KernelVersion", System.getProperty("os.version"))
                .put("OSType", os())
                .put("Architecture", architecture.equals("amd64") ? "x86_64" : architecture)
                .put("NCPU", Runtime.getRuntime().availableProcessors())
                .put("MemTotal", memory.find() ? Long.parseLong(memory.group(1)) * 1024 : 0)
                .put("Containers", 0)
                .put("Images", 0)
                // Clients look up their credentials for Docker Hub under this key.
                .put("IndexServerAddress", "https://index.docker.io/v1/");
        info.putObject("Plugins").putArray("Network").add("overlay");
        info.putArray("Labels");
        return info;
    }

    private static String readIfPresent(String file) throws IOException {
        Path path = Path.of(file);
        return Files.isReadable(path) ? Files.readString(path) : "";
    }
}
