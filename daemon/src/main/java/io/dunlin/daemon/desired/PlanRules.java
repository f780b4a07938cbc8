package io.dunlin.daemon.desired;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.PlanCheck;
import io.dunlin.daemon.config.UnsatisfiableSettings;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Validates each change to a node's desired state with the same checks that apply to its configuration file.
 *
 * @param plan the node's startup configuration
 */
public record PlanRules(NodePlan plan) implements DesiredState.Rules {
    /** Returns the node's initial desired state, as declared in its startup configuration. */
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
    public List<String> unsatisfiable(List<DesiredNetwork> networks) {
        return UnsatisfiableSettings.ofNetworks(plan.networks(networks));
    }

    /**
     * Returns the desired state after a configuration reload. The networks, endpoints and services declared in the old
     * file are replaced by those in the new file.
     *
     * @throws BadInput if the file has a different node name, or conflicts with resources created by commands
     */
    public DesiredState reload(DesiredState state, NodePlan file) {
        String name = file.node().name();
        if (!name.equals(plan.node().name())) {
            throw new BadInput(file.location() + "node \"" + name + "\" differs from the running node \""
                    + plan.node().name() + "\": restore the old name, or restart the node");
        }
        try {
            return state.reload(file.networks());
        } catch (RejectedStateException e) {
            throw new BadInput(
                    e.getMessage()
                            + " (to remove a resource that a command created, run overlay-node endpoint detach, network rm or service rm)",
                    e);
        }
    }

    /** Returns the keys of the changed settings that take effect only after a restart. */
    public List<String> needsRestart(NodePlan file) {
        Map<String, String> current = plan.settings();
        return Stream.concat(current.keySet().stream(), file.settings().keySet().stream())
                .distinct()
                .filter(key ->
                        !current.getOrDefault(key, "").equals(file.settings().getOrDefault(key, "")))
                .sorted()
                .toList();
    }
}
