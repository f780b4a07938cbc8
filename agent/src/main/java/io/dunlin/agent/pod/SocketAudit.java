package io.dunlin.agent.pod;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.pod.SocketOwners.Owner;
import io.dunlin.agent.pod.SocketTable.Row;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shows {@link ClearText} the sockets that the kernel has for all programs of the pod, and reports its findings. Thread-safe. */
final class SocketAudit {
    private static final Path SELF = Path.of("/proc/self");

    private final ClearText clearText;
    private final JvmRoster roster;
    private final Supplier<Set<Integer>> ownPorts;
    private final Predicate<Row> isAgents;
    private final SocketOwners owners = new SocketOwners(SELF);
    private volatile @Nullable String failure;

    /**
     * Creates an audit.
     *
     * @param ownPorts returns the ports of the listeners that this JVM's agent guards
     * @param isAgents tests whether a socket is one that an agent uses for itself
     */
    SocketAudit(ClearText clearText, JvmRoster roster, Supplier<Set<Integer>> ownPorts, Predicate<Row> isAgents) {
        this.clearText = clearText;
        this.roster = roster;
        this.ownPorts = ownPorts;
        this.isAgents = isAgents;
    }

    synchronized void run() {
        Set<Integer> before = clearText.unguardedPorts();
        try {
            // A listener may open or close during the reading.
            var guarded = new HashSet<>(ownPorts.get());
            List<Row> rows = SocketTable.read(SELF.resolve("net"));
            guarded.addAll(ownPorts.get());
            rows.removeIf(isAgents);
            List<JvmRoster.Entry> jvms = roster.others();
            jvms.forEach(jvm -> guarded.addAll(portsOf(jvm)));
            Map<Long, Owner> byInode = owners.of(
                    rows.stream().map(Row::inode).filter(inode -> inode != 0).toList(), jvms);
            clearText.review(rows, byInode, guarded);
            failure = null;
        } catch (IOException e) {
            failure = OneLine.of(e);
        }
        clearText.unguardedPorts().stream()
                .filter(port -> !before.contains(port))
                .forEach(port -> Console.warn(PodProblems.ofListener(port).detail()));
    }

    private static List<Integer> portsOf(JvmRoster.Entry jvm) {
        return jvm.role() != JvmRoster.Role.GUARD
                ? List.of()
                : Arrays.stream(jvm.detail().split(" "))
                        .filter(word -> word.matches("\\d{1,5}"))
                        .map(Integer::valueOf)
                        .toList();
    }

    List<Problem> problems() {
        var problems = new ArrayList<Problem>();
        clearText.peers().faults().reversed().forEach(entry -> problems.add(PodProblems.ofClearText(entry)));
        clearText.unguardedPorts().forEach(port -> problems.add(PodProblems.ofListener(port)));
        String cause = failure;
        if (cause != null) {
            problems.add(PodProblems.ofSocketTable(cause));
        }
        return problems;
    }
}
