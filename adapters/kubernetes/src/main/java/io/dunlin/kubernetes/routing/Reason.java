package io.dunlin.kubernetes.routing;

import io.dunlin.kubernetes.pairs.Answer;
import java.util.Locale;

/** Why traffic with a peer is not encrypted, and what would change that. */
public enum Reason {
    NOT_A_MEMBER("if it is a JVM in this overlay, label it with dunlin/encryption"),
    NO_VIEW("see this pod's problems"),
    CALLED_WITHOUT_AGENT(
            "a member's own status says why, another JVM needs the label dunlin/encryption, and probes come from a node"),
    NO_AGENT(
            "if it has a JVM that is not just restarting, run status there: its agent has stepped aside, or a NetworkPolicy"
                    + " rejects port 7948"),
    TCP_BLOCKED("allow TCP and UDP port 7948 in the NetworkPolicy"),
    UDP_BLOCKED(
            "allow UDP port 7948 in the NetworkPolicy and between the nodes, as in their security group, and check the MTU"
                    + " of the pod network"),
    WRONG_KEY("give both pods the same Secret"),
    SILENT("check whether it is paused, cut off or short of CPU"),
    OTHER_PORT("unless it is still starting, serve the port from the pod's first JVM"),
    FAILED("set DUNLIN_LOG=debug on both pods"),
    OLD_CONNECTION("make the program connect again, or restart it"),
    STEPPED_ASIDE("remove that cause, or give that JVM a pod of its own"),
    NATIVE_SOCKET(
            "make the program use the JDK's sockets, such as Netty's NIO transport, and put Dunlin's agent before others"),
    OTHER_PROGRAM("only the pod's first JVM can encrypt"),
    UDP("use TCP, because UDP stays with the kernel");

    private final String remedy;

    Reason(String remedy) {
        this.remedy = remedy;
    }

    static Reason of(Answer.Obstacle obstacle) {
        return switch (obstacle) {
            case NO_AGENT -> NO_AGENT;
            case TCP_BLOCKED -> TCP_BLOCKED;
            case UDP_BLOCKED -> UDP_BLOCKED;
            case WRONG_KEY -> WRONG_KEY;
            case SILENT -> SILENT;
            case OTHER_PORT -> OTHER_PORT;
            case FAILED -> FAILED;
            case PORT_BLOCKED, PORT_REFUSED ->
                throw new IllegalArgumentException(obstacle + " never leads to clear text");
        };
    }

    /** Returns the name in the status and the metrics, such as {@code not-a-member}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String remedy() {
        return remedy;
    }

    /** Returns whether this reason alone shows that two JVMs were meant to encrypt. */
    public boolean isFault() {
        return this == TCP_BLOCKED || this == UDP_BLOCKED || this == WRONG_KEY || this == SILENT || this == FAILED;
    }
}
