package io.dunlin.agent;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/**
 * Recognizes a JVM that was started with {@code exec} in a pod, as probes and hooks are. Like {@link Premain}, it is compiled for
 * Java 8. It uses neither lambdas nor regular expressions, whose first use takes longer than many a probe.
 */
final class Exec {
    private static final int MAX_ANCESTORS = 64;

    /** The end of the local address in the kernel's table, for the pairing port 7948. */
    private static final String PAIRING_PORT = ":1F0C ";

    /** The end of the remote address, and the state, of a listener. */
    private static final String LISTENING = ":0000 0A ";

    private Exec() {}

    /** Returns whether this process does not descend from its container's first process, given the path of {@code /proc}. */
    static boolean hasStartedThis(File proc) {
        String process = "self";
        for (int i = 0; i < MAX_ANCESTORS; i++) {
            try (BufferedReader file = open(new File(new File(proc, process), "stat"))) {
                String stat = file.readLine();
                if (stat == null || stat.lastIndexOf(") ") < 0) {
                    return false;
                }
                // The state and the parent follow the command's name, which may contain anything.
                process = stat.substring(stat.lastIndexOf(") ") + 2).split(" ", 3)[1];
                if (process.equals("0")) {
                    return !stat.startsWith("1 ");
                }
            } catch (IOException e) {
                return false; // The answer only saves time.
            }
        }
        return false;
    }

    /** Returns whether another program of the pod has the pairing port. */
    static boolean findsMember(File proc) {
        return listens(new File(proc, "net/tcp")) || listens(new File(proc, "net/tcp6"));
    }

    private static boolean listens(File table) {
        try (BufferedReader rows = open(table)) {
            rows.readLine(); // The heading is followed by the listeners.
            for (String row = rows.readLine(); row != null && row.contains(LISTENING); row = rows.readLine()) {
                if (row.contains(PAIRING_PORT)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            return false; // The agent then tries the port itself.
        }
    }

    private static BufferedReader open(File file) throws IOException {
        return new BufferedReader(new InputStreamReader(new FileInputStream(file), StandardCharsets.ISO_8859_1));
    }
}
