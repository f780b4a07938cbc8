package io.dunlin.node.state.identity;

import io.dunlin.node.Caller;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The names and labels of one endpoint, whether it is local, gossiped or static. Immutable.
 *
 * <p>All addresses of an endpoint share one instance, which is replaced only when one of its properties changes. A
 * decision about an endpoint can therefore be cached by reference.
 */
public final class Identity {
    private final String endpoint;
    private final String lowerCaseEndpoint;
    private final String node;
    private final List<String> services;
    private final LabelSet labels;
    private final boolean isIngress;
    private final boolean isTrusted;
    private final boolean isNameTrusted;
    private final boolean hasName;

    /** Wrapped in advance, so that a lookup allocates nothing. */
    private final Optional<Caller> caller;

    private Identity(
            String endpoint,
            String node,
            List<String> services,
            LabelSet labels,
            boolean isIngress,
            boolean isTrusted,
            boolean isNameTrusted,
            boolean hasName,
            Optional<Caller> caller) {
        this.endpoint = endpoint;
        this.lowerCaseEndpoint = endpoint.toLowerCase(Locale.ROOT);
        this.node = node;
        this.services = List.copyOf(services);
        this.labels = labels;
        this.isIngress = isIngress;
        this.isTrusted = isTrusted;
        this.isNameTrusted = isNameTrusted;
        this.hasName = hasName;
        this.caller = caller;
    }

    /** Returns the identity of a workload. */
    static Identity of(Caller caller, LabelSet labels, boolean isTrusted, boolean isNameTrusted, boolean hasName) {
        return new Identity(
                caller.endpoint(),
                caller.node(),
                caller.services(),
                labels,
                false,
                isTrusted,
                isNameTrusted,
                hasName,
                Optional.of(caller));
    }

    /**
     * Returns an identity that has no {@linkplain #caller caller}, for a data path that runs outside a node.
     *
     * @param services the services' names in lower case
     */
    public static Identity of(String endpoint, String node, List<String> services, Map<String, String> labels) {
        return new Identity(endpoint, node, services, LabelSet.of(labels), false, true, true, true, Optional.empty());
    }

    /** Returns the identity of an ingress endpoint, which has neither services nor labels. */
    public static Identity ofIngress(String endpoint, String node) {
        return new Identity(endpoint, node, List.of(), LabelSet.EMPTY, true, false, false, true, Optional.empty());
    }

    /** Returns the endpoint's name, as it was given. */
    public String endpoint() {
        return endpoint;
    }

    /** Returns the endpoint's name in lower case, which is how rules name it. */
    public String lowerCaseEndpoint() {
        return lowerCaseEndpoint;
    }

    /** Returns the name of the endpoint's node, or an empty string for a static endpoint. */
    public String node() {
        return node;
    }

    /** Returns the lower-case names of the services that the endpoint is a backend of, in any state. */
    public List<String> services() {
        return services;
    }

    /** Returns the endpoint's own labels, overridden by those of its services. */
    public Map<String, String> labels() {
        return labels.map();
    }

    /** Returns the {@link #labels} as {@code key=value}, which is how rules name them. */
    public List<String> labelPairs() {
        return labels.pairs();
    }

    /** Returns whether this is a node's ingress endpoint, which connects on behalf of clients of published ports. */
    public boolean isIngress() {
        return isIngress;
    }

    /** Returns whether rules may match the services and labels. A swarm can limit that to verified identities. */
    public boolean isTrusted() {
        return isTrusted;
    }

    /** Returns false if the rules for the name match an older endpoint instead. */
    public boolean hasName() {
        return hasName;
    }

    /**
     * Returns whether rules may also match the name. They do not if the holder of a scoped token has chosen it, or an older
     * endpoint {@linkplain #hasName has it}.
     */
    public boolean isNameTrusted() {
        return isNameTrusted;
    }

    /** Returns the endpoint as the API presents it, or empty for an ingress endpoint. */
    public Optional<Caller> caller() {
        return caller;
    }

    /** Returns whether this identity has the same properties as the other one, and can take its place. */
    boolean isEquivalentTo(Identity other) {
        return endpoint.equals(other.endpoint)
                && node.equals(other.node)
                && isIngress == other.isIngress
                && isTrusted == other.isTrusted
                && isNameTrusted == other.isNameTrusted
                && hasName == other.hasName
                && caller.equals(other.caller);
    }

    @Override
    public String toString() {
        return endpoint + (node.isEmpty() ? " (static)" : " on node " + node);
    }
}
