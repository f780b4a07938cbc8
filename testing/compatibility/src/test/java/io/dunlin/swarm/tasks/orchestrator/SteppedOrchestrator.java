package io.dunlin.swarm.tasks.orchestrator;

/** Lets a simulation in another package take the place of an orchestrator's two threads. */
public record SteppedOrchestrator(Orchestrator orchestrator) {
    public void runRound() {
        orchestrator.lostNodes().runRound();
        var _ = orchestrator.runRound();
    }
}
