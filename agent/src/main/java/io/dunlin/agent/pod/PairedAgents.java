package io.dunlin.agent.pod;

import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.pairs.Answer;
import io.dunlin.kubernetes.pairs.Pairings;
import io.dunlin.kubernetes.routing.Dispatcher;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The other members' agents, as this JVM's sessions know them.
 *
 * @param pairings returns nothing if this JVM does not have the pairing port
 */
record PairedAgents(Supplier<Optional<Pairings>> pairings) implements Dispatcher.Agents {
    private static final Answer UNPAIRED =
            new Answer.Unserved(Answer.Obstacle.FAILED, "this JVM is not its pod's member, as its log explains", false);

    @Override
    public Answer ask(Pod pod, int port, long since) {
        return pairings.get()
                .map(sessions -> sessions.ask(new InetSocketAddress(pod.address(), port), pod.uid(), since))
                .orElse(UNPAIRED);
    }

    @Override
    public Answer peek(Pod pod, int port) {
        return pairings.get()
                .map(sessions -> sessions.peek(new InetSocketAddress(pod.address(), port)))
                .orElse(UNPAIRED);
    }

    @Override
    public void prepare(Pod pod) {
        pairings.get().ifPresent(sessions -> sessions.prepare(pod.address(), pod.uid()));
    }
}
