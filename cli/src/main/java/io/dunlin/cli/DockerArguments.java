package io.dunlin.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A command line that Docker's CLI is to run, divided between the two programs.
 *
 * @param own the options that only {@code overlay-node} has
 * @param docker all other arguments, in their order
 */
record DockerArguments(List<String> own, List<String> docker) {
    private static final Set<String> OWN_OPTIONS = Set.of("--node", "--control");

    /** The commands of both programs for which Docker's takes a template. */
    private static final Set<String> TEMPLATE_COMMANDS = Set.of(
            "config inspect",
            "config ls",
            "info",
            "network inspect",
            "network ls",
            "node inspect",
            "node ls",
            "secret inspect",
            "secret ls",
            "service inspect",
            "service ls",
            "service ps",
            "version");

    static DockerArguments of(List<String> arguments) {
        var own = new ArrayList<String>();
        var docker = new ArrayList<String>();
        for (var rest = arguments.iterator(); rest.hasNext(); ) {
            String word = rest.next();
            if (word.equals("--")) {
                docker.add(word);
                rest.forEachRemaining(docker::add);
            } else if (word.equals("--debug") || OWN_OPTIONS.contains(word.split("=", 2)[0])) {
                own.add(word);
                if (OWN_OPTIONS.contains(word) && rest.hasNext()) {
                    own.add(rest.next());
                }
            } else {
                docker.add(word.equals("tasks") && docker.equals(List.of("service")) ? "ps" : word);
            }
        }
        return new DockerArguments(List.copyOf(own), List.copyOf(docker));
    }

    /** Returns whether this is a command that Docker has too, with a Go template as its format. */
    boolean hasTemplate() {
        int end = docker.contains("--") ? docker.indexOf("--") : docker.size();
        if (end < 2 || docker.contains("--help") || docker.contains("-h")) {
            return false;
        }
        String command =
                TEMPLATE_COMMANDS.contains(docker.get(0)) ? docker.get(0) : docker.get(0) + " " + docker.get(1);
        // For ls and ps, -f is the short form of --filter instead.
        boolean hasShortForm = !command.endsWith(" ls") && !command.endsWith(" ps");
        for (int i = 1; i < end && TEMPLATE_COMMANDS.contains(command); i++) {
            String word = docker.get(i);
            String before = docker.get(i - 1);
            boolean isFormat = before.equals("--format")
                    || word.startsWith("--format=")
                    || (hasShortForm && (before.equals("-f") || word.startsWith("-f")));
            if (isFormat && word.contains("{{")) {
                return true;
            }
        }
        return false;
    }
}
