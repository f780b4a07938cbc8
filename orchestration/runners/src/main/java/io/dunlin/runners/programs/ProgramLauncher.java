package io.dunlin.runners.programs;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.runners.output.OutputFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts a task's program through a chain of wrapper commands, each of which executes the next:
 * <ol>
 *   <li>{@code setsid} starts a session, and {@link #JOIN_CGROUPS} joins the task's cgroups.
 *   <li>{@code ip netns exec} enters the network namespace and creates a mount namespace.
 *   <li>{@link #RESTORE_CGROUP_MOUNTS} and {@link #BIND} add mounts to the mount namespace, and {@link #SET_HOSTNAME} names
 *       a new UTS namespace.
 *   <li>{@link #SUPERVISE} keeps running as the parent process and records the exit code. If the task gets a
 *       {@linkplain PidNamespaces PID namespace}, {@link #SUPERVISE_AS_INIT} does this.
 *   <li>{@code env} resets the signals, {@code prlimit} sets the limits, and {@code setpriv} switches to the task's user.
 *   <li>A shell reads the {@link ProgramScript} from standard input. The script sets the task's environment variables
 *       and executes the program.
 * </ol>
 *
 * <p>Steps 1 to 5 run as root, with the fixed environment of {@link HostCommand}. The task's environment variables are
 * not passed to these steps and never appear on a command line. All output is piped to the {@link OutputLogger}.
 *
 * <p>A health command takes the same steps, except that {@code nsenter} joins the existing namespaces in steps 2 to 4.
 *
 * @param task the task ID
 * @param namespace the name of the task's network namespace
 * @param groups the {@code cgroup.procs} files of the task's cgroups
 */
record ProgramLauncher(
        String task,
        TaskFiles files,
        String namespace,
        List<Path> groups,
        ProgramSandbox sandbox,
        Optional<HostUser> user) {
    private static final String JOIN_CGROUPS = """
            while [ "$1" != -- ]; do echo $$ > "$1" || exit 125; shift; done; shift
            exec "$@"
            """;

    /**
     * The shell script that preserves the cgroup mounts, which runtimes such as the JVM need to read their resource
     * limits. {@code ip netns exec} mounts a new {@code /sys} that has no cgroup mounts. They are therefore
     * bind-mounted to a temporary location in the task's mount namespace beforehand, and moved back afterwards.
     */
    private static final String SAVE_CGROUP_MOUNTS = """
            mount -n --rbind /sys/fs/cgroup "$1"
            shift; exec "$@"
            """;

    private static final String RESTORE_CGROUP_MOUNTS = """
            mount -n --move "$1" /sys/fs/cgroup
            shift; exec "$@"
            """;

    /**
     * Bind-mounts a file or directory read-only. The mount is visible only in the task's mount namespace. It replaces the
     * file that {@code ip netns exec} has mounted at the target, because a mount on top of that file would vanish when
     * the node deletes the file at shutdown.
     */
    private static final String BIND = """
            if [ -d "$1" ]; then mkdir -p -m 755 "$2"; else umount -n "$2" 2>/dev/null; fi
            mount --bind -o ro "$1" "$2" || exit 125
            shift 2; exec "$@"
            """;

    /** Sets the host name. The tool rejects underscores, so it is used only if {@code /proc/sys} is read-only. */
    private static final String SET_HOSTNAME = """
            { printf %s "$1" > /proc/sys/kernel/hostname; } 2>/dev/null || hostname -- "$1" || exit 125
            shift; exec "$@"
            """;

    /**
     * Enters the working directory. This runs as root, so it does so only if the path contains no symbolic links, which
     * the task's user might control. Otherwise the {@link ProgramScript} enters the directory later, with the user's
     * permissions.
     */
    private static final String ENTER_DIRECTORY = """
            cd -P "$1" 2>/dev/null && [ "$PWD" = "$1" ] || cd /
            shift; exec "$@"
            """;

    /**
     * The shell script that runs the program and writes its exit code to a file. The file is needed because a restarted
     * node is not the program's parent and cannot wait for it. The trap keeps the shell alive when the whole session is
     * signaled; the program does not inherit the trap. The shell's own messages, such as "Terminated", are discarded.
     */
    private static final String SUPERVISE = """
            status=$1; shift
            trap : HUP INT QUIT TERM USR1 USR2
            exec 3>&2 2>/dev/null
            (exec "$@" 2>&3 3>&-)
            echo $? > "$status.new" && mv "$status.new" "$status"
            """;

    /** The command by which {@link SessionLeader} recognizes a task with a PID namespace. */
    static final String MOUNT_PROC = "mount -n -t proc -o nosuid,nodev,noexec proc /proc";

    /**
     * Like {@link #SUPERVISE}, after {@code unshare --pid}. The subshell is the namespace's init process, which reaps
     * orphans. The program cannot be that process, because it would then ignore every signal that it does not handle. All
     * three processes are in one process group. The final command keeps the shell from becoming the subshell.
     *
     * <p>Tasks share the host's files, and programs name files after their PID, as the JVM does in {@code /tmp}. The
     * program therefore gets the number that the outer shell has on the host, which no other task has.
     */
    private static final String SUPERVISE_AS_INIT = """
            status=$1; shift
            trap : HUP INT QUIT TERM USR1 USR2
            exec 3>&2 2>/dev/null
            (
                trap : HUP INT QUIT TERM USR1 USR2
                %s 2>&3 || exit 125
                echo $(($$ - 1)) > /proc/sys/kernel/ns_last_pid
                (exec "$@" 2>&3 3>&-)
                echo $? > "$status.new" && mv "$status.new" "$status"
            )
            exit $?
            """.formatted(MOUNT_PROC);

    /**
     * Changes to a process's directory in {@code /proc}, and verifies its start time there. The working directory keeps
     * referring to that process even if the PID is reused, so the next command opens only that process's namespaces.
     */
    private static final String PIN_PROCESS = """
            started() { ticks=$1; set -f; set -- ${stat##*) }; [ "${20}" = "$ticks" ]; }
            { cd "/proc/$1" && read -r stat < stat && started "$2"; } 2>/dev/null ||
                { echo "the program has exited"; exit 125; }
            shift 2; exec "$@"
            """;

    /**
     * Starts the program and its logger process, and records their identities in the task's state files.
     *
     * @param directory the absolute path of the working directory
     * @return the task's session leader process
     */
    Process start(List<String> command, Map<String, String> environment, Path directory) throws IOException {
        byte[] script = ProgramScript.of(command, environment, directory).getBytes(StandardCharsets.UTF_8);
        ProcessBuilder program = HostCommand.builder(chain(command, directory)).redirectErrorStream(true);
        program.environment().put(TaskProcesses.variable(), task);
        new OutputFile(files.output()).endLine();
        List<String> logging = inSession();
        logging.addAll(OutputLogger.command(files));
        ProcessBuilder logger = HostCommand.builder(logging)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        List<Process> both = ProcessBuilder.startPipeline(List.of(program, logger));
        Process leader = both.getFirst();
        try {
            files.saveLogger(ProcessIdentity.of(both.getLast().toHandle()));
            files.saveProgram(ProcessIdentity.of(leader.toHandle()));
        } catch (IOException e) {
            both.forEach(Process::destroyForcibly);
            throw e;
        }
        sendLater(script, leader);
        return leader;
    }

    /**
     * Starts another command in a running task, with the same cgroups, namespaces, limits and user as its program.
     *
     * @param leader the task's session leader
     * @return the leader of the command's own session, whose output includes the standard error
     */
    Process exec(
            ProcessIdentity leader,
            boolean hasPidNamespace,
            List<String> command,
            Map<String, String> environment,
            Path directory)
            throws IOException {
        byte[] script = ProgramScript.of(command, environment, directory).getBytes(StandardCharsets.UTF_8);
        List<String> commandLine = inSession();
        commandLine.addAll(enter(leader, hasPidNamespace));
        sandbox.hostname().ifPresent(_ -> commandLine.add("--uts=ns/uts"));
        commandLine.add("--");
        commandLine.addAll(asUser(command, directory));
        ProcessBuilder builder = HostCommand.builder(commandLine).redirectErrorStream(true);
        builder.environment().put(TaskProcesses.variable(), task);
        Process process = builder.start();
        sendLater(script, process);
        return process;
    }

    /** Adds a read-only bind mount to a running task, whose session leader must have entered the task's namespaces. */
    static void mount(ProcessIdentity leader, boolean hasPidNamespace, ProgramSandbox.Mount mount) throws IOException {
        List<String> commandLine = enter(leader, hasPidNamespace);
        commandLine.addAll(List.of("--", HostCommand.require("mount"), "-n", "--bind", "-o", "ro"));
        commandLine.addAll(List.of(mount.source().toString(), mount.target()));
        HostCommand.run(commandLine.toArray(String[]::new));
    }

    /** Returns the start of an nsenter(1) command that joins a running task's namespaces. */
    private static List<String> enter(ProcessIdentity leader, boolean hasPidNamespace) throws IOException {
        List<String> commandLine = shell(PIN_PROCESS, Long.toString(leader.pid()), Long.toString(leader.startTicks()));
        commandLine.addAll(List.of(HostCommand.require("nsenter"), "--net=ns/net", "--mount=ns/mnt"));
        if (hasPidNamespace) {
            commandLine.add("--pid=ns/pid_for_children");
        }
        return commandLine;
    }

    /**
     * Writes the script on a separate thread: if it is larger than the pipe buffer, the write blocks until the final
     * shell reads it.
     */
    private static void sendLater(byte[] script, Process leader) {
        BlockingThreads.builder().name("dunlin-task-environment").start(() -> send(script, leader));
    }

    private static void send(byte[] script, Process leader) {
        try (OutputStream input = leader.getOutputStream()) {
            input.write(script);
        } catch (IOException e) {
            // A wrapper command in the launch chain failed before the script was read. The failure shows in the task's
            // exit code and output.
        }
    }

    /**
     * Returns the command prefix that starts a new session and joins the task's cgroups. The logger process uses the
     * same prefix, so that the resources it uses count against the task's limits.
     */
    private List<String> inSession() throws IOException {
        var commandLine = new ArrayList<>(List.of("setsid"));
        commandLine.addAll(shell(JOIN_CGROUPS));
        groups.forEach(group -> commandLine.add(group.toString()));
        commandLine.add("--");
        return commandLine;
    }

    private List<String> chain(List<String> command, Path directory) throws IOException {
        List<String> commandLine = inSession();
        boolean mountsGroups = !groups.isEmpty()
                && HostCommand.find("unshare").isPresent()
                && HostCommand.find("mount").isPresent();
        if (mountsGroups) {
            commandLine.addAll(List.of(HostCommand.require("unshare"), "--mount", "--propagation", "slave"));
            commandLine.addAll(shell(
                    SAVE_CGROUP_MOUNTS,
                    PrivateFiles.createReadableDirectories(files.mountPoint()).toString()));
        }
        commandLine.addAll(List.of(HostCommand.require("ip"), "netns", "exec", namespace));
        if (mountsGroups) {
            commandLine.addAll(shell(RESTORE_CGROUP_MOUNTS, files.mountPoint().toString()));
        }
        for (ProgramSandbox.Mount mount : sandbox.mounts()) {
            commandLine.addAll(shell(BIND, mount.source().toString(), mount.target()));
        }
        if (sandbox.hostname().isPresent()) {
            commandLine.addAll(List.of(HostCommand.require("unshare"), "--uts"));
            commandLine.addAll(shell(SET_HOSTNAME, sandbox.hostname().get()));
        }
        boolean hasPidNamespace = PidNamespaces.isUsedFor(user, sandbox.hasDefaultUser());
        if (hasPidNamespace) {
            commandLine.addAll(List.of(HostCommand.require("unshare"), "--pid"));
        }
        commandLine.addAll(shell(
                hasPidNamespace ? SUPERVISE_AS_INIT : SUPERVISE, files.status().toString()));
        commandLine.addAll(resetSignals());
        commandLine.addAll(asUser(command, directory));
        return commandLine;
    }

    /** Returns the end of the chain, which leaves root's privileges behind and runs the launch script. */
    private List<String> asUser(List<String> command, Path directory) throws IOException {
        List<String> commandLine = enterDirectory(directory);
        commandLine.addAll(sandbox.ulimitPrefix());
        if (user.isPresent()) {
            commandLine.addAll(user.get().prefix());
        }
        commandLine.addAll(List.of(HostCommand.require("sh"), "-s", "--"));
        commandLine.addAll(command);
        return commandLine;
    }

    /** Returns the command prefix that enters the working directory, where root can do so safely. */
    static List<String> enterDirectory(Path directory) throws IOException {
        return shell(ENTER_DIRECTORY, directory.toString());
    }

    /**
     * Returns the prefix that restores the default action of all signals. A node that was started by {@code nohup} or in
     * the background of a script ignores HUP or INT. Its tasks would inherit that, and never see such a stop signal.
     */
    private static List<String> resetSignals() throws InterruptedIOException {
        try {
            List<String> prefix = List.of(HostCommand.require("env"), "--default-signal");
            HostCommand.run(prefix.toArray(String[]::new));
            return prefix;
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException _) {
            return List.of(); // BusyBox, and coreutils before 8.31, lack the option.
        }
    }

    private static List<String> shell(String script, String... arguments) throws IOException {
        var commandLine = new ArrayList<>(List.of(HostCommand.require("sh"), "-c", script, "sh"));
        commandLine.addAll(List.of(arguments));
        return commandLine;
    }
}
