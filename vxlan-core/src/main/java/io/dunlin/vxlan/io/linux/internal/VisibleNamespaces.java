package io.dunlin.vxlan.io.linux.internal;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the network namespaces that this process can name, in the way of lsns(8). */
final class VisibleNamespaces {
    private static final Path PROC = Path.of("/proc");

    /** The root and the mount point in a line of proc_pid_mountinfo(5). */
    private static final Pattern MOUNT = Pattern.compile("\\S+ \\S+ \\S+ (net:\\[\\d+]) (\\S+) ");

    private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    private VisibleNamespaces() {}

    /** Returns one path for each namespace. A mount is preferred to a process, which may exit. */
    static List<Path> list() throws IOException {
        var byInode = new LinkedHashMap<String, Path>();
        byte[] mounts = Files.readAllBytes(PROC.resolve("thread-self/mountinfo"));
        new String(mounts, StandardCharsets.UTF_8).lines().forEach(line -> addMount(line, byInode));
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            processes.forEach(process -> addProcess(process.resolve("ns/net"), byInode));
        }
        return List.copyOf(byInode.values());
    }

    private static void addMount(String line, Map<String, Path> byInode) {
        Matcher mount = MOUNT.matcher(line);
        if (mount.lookingAt()) {
            String point = OCTAL_ESCAPE
                    .matcher(mount.group(2))
                    .replaceAll(escape ->
                            Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 8))));
            // Another mount may hide this one. A path that the JVM cannot encode does not exist either.
            var file = new File(point);
            if (file.exists()) {
                byInode.putIfAbsent(mount.group(1), file.toPath());
            }
        }
    }

    private static void addProcess(Path link, Map<String, Path> byInode) {
        try {
            byInode.putIfAbsent(Files.readSymbolicLink(link).toString(), link);
        } catch (IOException _) {
            // The process has exited, or this one may not inspect it.
        }
    }
}
