package io.dunlin.node.diagnosis.explain;

import io.dunlin.node.AccessRule;
import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Access;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.state.identity.Identity;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the stages at the backend's node: its rules and the listener.
 *
 * @param isAccepted whether an attempt has succeeded. That disproves a fault, which may have been fixed in between
 */
record BackendStages(NodeView node, Flow flow, Reply<BackendAnswer> reply, boolean isAccepted) {
    void addTo(Report report) {
        BackendAnswer answer = reply.answer();
        if (answer == null) {
            report.unchecked(Stage.RULE, reply.problem());
            report.unchecked(Stage.LISTENER, reply.problem());
            return;
        }
        addRule(report, answer);
        addListener(report, answer);
    }

    private void addRule(Report report, BackendAnswer answer) {
        String backend = flow.backend().endpoint();
        AccessRule rule = answer.rule();
        switch (answer.access()) {
            case OPEN -> report.ok(Stage.RULE, "no access rules apply at " + backend);
            case ALLOWED -> report.ok(Stage.RULE, "allowed by " + (rule == null ? "a rule" : "the rule " + rule));
            case AUDITED -> report.add(Stage.RULE, Status.WARNING, "no rule allows it, but the rules only audit");
            case DENIED -> addDenial(report);
            case ISOLATED -> fail(report, Stage.RULE, "endpoint " + backend + " is isolated", Explainer.END_ISOLATION);
        }
    }

    private void addDenial(Report report) {
        if (flow.client().isIngress() && rules().hasSubnetRule(flow.backend())) {
            String why = "the rules admit outside clients only by their address, which this attempt does not have";
            report.unchecked(Stage.RULE, why);
            String where = rules().hasOwnRules(flow.backend())
                    ? "the rules with which " + flow.backend().endpoint() + " was started"
                    : "\"overlay-node service inspect " + service()
                            + flow.source().networkOption() + "\"";
            report.doubt(why, "compare the client's address with " + where);
        } else {
            fail(report, Stage.RULE, denial(), grant());
        }
    }

    /** Returns whether this node's copy of the rules denies the flow. */
    boolean expectsDenial() {
        Port port = flow.port();
        return rules().denies(flow.client(), flow.sourceAddress(), flow.backend(), port.protocol(), port.number());
    }

    String denial() {
        return denial(rules(), flow.client(), flow.backend(), flow.port());
    }

    static String denial(ServiceRules rules, Identity client, Identity backend, Port port) {
        List<String> services = rules.guarding(backend);
        return "no access rule of "
                + (services.isEmpty() ? backend.endpoint() : "service " + String.join(" or ", services))
                + " allows " + (client.isIngress() ? "outside clients" : "endpoint " + client.endpoint())
                + " to use port " + port;
    }

    /** Returns how to add the narrowest rule that outlives the client's task. */
    String grant() {
        Identity client = flow.client();
        String source;
        if (client.isIngress()) {
            source = "outside";
        } else if (client.isTrusted() && !client.services().isEmpty()) {
            source = "service=" + client.services().getFirst();
        } else if (client.isTrusted() && client.isNameTrusted()) {
            source = "endpoint=" + client.endpoint();
        } else if (!client.hasName()) {
            return "rules cannot name this client, because an older endpoint has its name: give it another name";
        } else {
            return "rules cannot name this client, because the managers do not vouch for it: run it as a task, or"
                    + " with a scoped token that names its service, in an encrypted network";
        }
        if (rules().hasOwnRules(flow.backend())) {
            return "restart " + flow.backend().endpoint() + ", which enforces its own rules, with the further rule "
                    + source + ":" + flow.port();
        }
        return "overlay-node service update " + service() + " --allow-from-add " + source + ":" + flow.port()
                + flow.source().networkOption();
    }

    private String service() {
        return Stream.concat(rules().guarding(flow.backend()).stream(), flow.backend().services().stream())
                .findFirst()
                .orElse("SERVICE");
    }

    /** A task in a crash loop listens on no port either. */
    private String ifExiting() {
        return flow.backend().services().stream()
                .findFirst()
                .map(service -> ". If it is a task that keeps exiting, \"overlay-node service ps " + service
                        + flow.source().networkOption() + "\" shows why")
                .orElse("");
    }

    private ServiceRules rules() {
        return node.rules(flow.source().vni());
    }

    private void addListener(Report report, BackendAnswer answer) {
        String backend = flow.backend().endpoint();
        String listens = backend + " listens on port " + flow.port();
        String bind = "make the program listen on port " + flow.port().number() + " of "
                + (flow.address().isIpv4() ? "0.0.0.0" : "::");
        switch (answer.listener()) {
            case LISTENING -> report.ok(Stage.LISTENER, listens);
            case LOOPBACK -> fail(report, Stage.LISTENER, listens + ", but only on loopback", bind);
            case OTHER_ADDRESS -> fail(report, Stage.LISTENER, listens + ", but not at " + flow.address(), bind);
            case NONE -> {
                String others =
                        answer.otherPorts().stream().map(String::valueOf).collect(Collectors.joining(", "));
                fail(
                        report,
                        Stage.LISTENER,
                        "nothing listens on port " + flow.port() + " of " + backend
                                + (others.isEmpty() ? "" : ", which listens on " + others),
                        others.isEmpty() ? bind + ifExiting() : "use or forward to one of those ports, or " + bind);
            }
            case UNKNOWN ->
                report.unchecked(
                        Stage.LISTENER,
                        answer.access() == Access.DENIED || answer.access() == Access.ISOLATED
                                ? "it is not revealed to a client that is denied"
                                : "the node cannot see the sockets of " + backend);
        }
    }

    private void fail(Report report, Stage stage, String cause, String remedy) {
        if (isAccepted) {
            report.add(stage, Status.WARNING, cause);
        } else {
            report.fail(stage, cause, remedy);
        }
    }
}
