package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * The cluster's recent flows, summed up by service. It has no addresses of clients, because the web UI shows it.
 *
 * @param calls the calls, most recent first
 * @param warnings the reasons why calls may be missing
 * @param since the time since which all reporting nodes have been recording, in ISO 8601 format
 * @param nodes the number of nodes in the cluster
 */
public record ServiceMapReply(
        List<Service> services, List<Call> calls, List<String> warnings, String since, int nodes) {
    /**
     * A service and its access rules.
     *
     * @param mode {@code open}, {@code enforce} or {@code audit}
     * @param state {@code idle}, {@code serving}, {@code refusing-some}, {@code refusing-all}, or
     *     {@code incomplete} if a node of its backends has not reported and no refusal is known
     * @param command the command that makes the rules admit the calls seen, or an empty string if none is needed
     * @param notes what to know before running the command
     */
    public record Service(
            String network,
            String name,
            List<String> rules,
            String mode,
            String state,
            String command,
            List<String> notes) {}

    /**
     * One side of a call.
     *
     * @param kind {@code service}, {@code endpoint}, {@code outside}, or {@code unknown} for unassigned addresses
     * @param removed whether it is a service that no longer exists. Removed services of one name are one party
     */
    public record Party(String network, String kind, String name, boolean removed) {}

    /**
     * The calls between two parties on one port. Each counts once, however many backends it has tried.
     *
     * @param port the port, or 0 for a scan
     * @param verdict the verdict of the latest call, {@code no-answer} if nothing accepted its TCP connection, or
     *     {@code unknown} if the target's node has not reported it
     * @param refused whether the latest call was refused. A call that found no backend was not
     * @param unansweredCalls the calls that found no backend, and the TCP connections that nothing accepted
     * @param unknownCalls the calls that only the caller's node has reported, which may have passed or been refused
     * @param networks the networks in which the calls were made
     * @param nodes the nodes of the calling and the called endpoints
     */
    public record Call(
            Party from,
            Party to,
            String protocol,
            int port,
            String verdict,
            boolean refused,
            long passedCalls,
            long refusedCalls,
            long unansweredCalls,
            long unknownCalls,
            String last,
            List<String> networks,
            List<String> nodes) {}
}
