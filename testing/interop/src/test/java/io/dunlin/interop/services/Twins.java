package io.dunlin.interop.services;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.testkit.Program;
import java.util.List;

/** The two JVMs that run one {@link Member}: on kernel sockets, and under the agent. Both get every command. */
record Twins(String name, Host kernelHost, Child kernel, Host agentHost, Child agent) {
    void send(String command) {
        kernel.send(command);
        agent.send(command);
    }

    void await(String line) {
        kernel.awaitLine(line);
        agent.awaitLine(line);
    }

    /** Sends a command, and waits until both have carried it out. */
    void run(String command) {
        send(command);
        await(Member.DONE);
    }

    void signal(String signal) {
        Program.run(
                        Child.TIMEOUT,
                        List.of("kill", "-" + signal, Long.toString(kernel.pid()), Long.toString(agent.pid())))
                .orFail();
    }

    void awaitExit() {
        kernel.awaitExit();
        agent.awaitExit();
    }

    @Override
    public String toString() {
        return name;
    }
}
