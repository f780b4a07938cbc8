package io.dunlin.daemon.desired;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.PlanCheck;
import io.dunlin.daemon.config.UnsatisfiableSettings;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.RejectedStateException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Applies the checks of a configuration file to every later desired state of the node.
 *
 * @param plan the configuration with which the node was started
 */
public record PlanRules(NodePlan plan) implements DesiredState.Rules {
    /** Returns the desired state of a node that has just started. */
    public DesiredState initialState() {
        return new DesiredState(plan.node().name(), plan.networks(), this);
    }

    @Override
    public void check(List<DesiredNetwork> networks) {
        try {
            PlanCheck.check(plan.networks(networks));
        } catch (BadInput e) {
            throw new RejectedStateException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public List<String> deadEnds(List<DesiredNetwork> networks) {
        return UnsatisfiableSettings.ofNetworks(plan.networks(networks));
    }

    /**
     * Returns the state with the file's items replaced by those of a new version of the file.
     *
     * @throws BadInput if the file describes another node, or conflicts with what commands have created
     */
    public DesiredState reload(DesiredState state, NodePlan file) {
        String name = file.node().name();
        if (!name.equals(plan.node().name())) {
            throw new BadInput(file.place() + "node \"" + name + "\" differs from the running node \""
                    + plan.node().name() + "\": restore the old name, or restart the node");
        }
        try {
            return state.reload(file.networks());
        } catch (RejectedStateException e) {
            throw new BadInput(
                    e.getMessage()
                            + " (remove items created by commands with overlay-node endpoint detach, network rm or service rm)",
                    e);
        }
    }

    /** Returns the keys of the changed settings that take effect only after a restart. */
    public List<String> needsRestart(NodePlan file) {
        Map<String, String> now = plan.settings();
        return Stream.concat(now.keySet().stream(), file.settings().keySet().stream())
                .distinct()
                .filter(key -> !now.getOrDefault(key, "").equals(file.settings().getOrDefault(key, "")))
                .sorted()
                .toList();
    }
}
