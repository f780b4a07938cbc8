package io.dunlin.node;

import io.dunlin.node.syntax.AccessRuleSyntax;
import io.dunlin.vxlan.wire.Cidr;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One source of traffic that an {@link AccessPolicy} allows, with optional ports and protocol. Immutable.
 *
 * <p>The syntax is {@code SOURCE[:PORT[-PORT]][/tcp|udp|sctp|icmp]}. A rule contains no commas or spaces.
 *
 * <table>
 * <caption>Sources</caption>
 * <tr><th>Source</th><th>Matches</th></tr>
 * <tr><td>{@code api}, {@code service=api}</td><td>The backends of a service</td></tr>
 * <tr><td>{@code endpoint=NAME}</td><td>The endpoints with this name</td></tr>
 * <tr><td>{@code label=KEY=VALUE}</td><td>The endpoints with this label</td></tr>
 * <tr><td>{@code 10.0.1.0/24}, {@code subnet=10.0.1.0/24}, {@code [fd00::/64]}</td><td>Source addresses</td></tr>
 * <tr><td>{@code outside}</td><td>All clients of published ports</td></tr>
 * <tr><td>{@code nobody}</td><td>Nothing. As a policy's only rule, it closes the service</td></tr>
 * </table>
 *
 * <p>Ports are those of the backend, not of the virtual IP or the published port. A port without a protocol means TCP,
 * UDP and SCTP. A rule with neither allows everything, including ping. Names are compared ignoring case, and labels
 * exactly.
 */
public final class AccessRule {
    /** The maximum length of a rule's {@linkplain #toString canonical form}, in ASCII characters. */
    public static final int MAX_LENGTH = 255;

    /**
     * The rule {@code nobody}, which matches nothing. It is the {@link Kind#SUBNET} of the unspecified address.
     *
     * @since 0.8.0
     */
    public static final AccessRule NOBODY = parse("nobody");

    /** The kinds of sources. */
    public enum Kind {
        /** The backends of a service. */
        SERVICE,
        /** The endpoints with a name. */
        ENDPOINT,
        /** The endpoints with a label. */
        LABEL,
        /** A range of source addresses. */
        SUBNET,
        /** The clients of published ports. */
        OUTSIDE
    }

    private final Kind kind;
    private final String name;
    private final @Nullable Cidr subnet;
    private final int protocol;
    private final int firstPort;
    private final int lastPort;
    private final String text;

    private AccessRule(Kind kind, String name, @Nullable Cidr subnet, int protocol, int firstPort, int lastPort) {
        this.kind = kind;
        this.name = name;
        this.subnet = subnet;
        this.protocol = protocol;
        this.firstPort = firstPort;
        this.lastPort = lastPort;
        this.text = AccessRuleSyntax.format(kind, name, subnet, protocol, firstPort, lastPort);
    }

    /**
     * Parses a rule, such as {@code api:5432/tcp}.
     *
     * @throws IllegalArgumentException if the rule is invalid; the message names the expected form
     */
    public static AccessRule parse(String text) {
        return AccessRuleSyntax.parse(text, AccessRule::new);
    }

    /** Returns the kind of the source. */
    public Kind kind() {
        return kind;
    }

    /**
     * Returns the service's or endpoint's name in lower case, or a label as {@code key=value}. For other kinds, returns
     * an empty string.
     */
    public String name() {
        return name;
    }

    /** Returns the source addresses if the kind is {@link Kind#SUBNET}. */
    public Optional<Cidr> subnet() {
        return Optional.ofNullable(subnet);
    }

    /** Returns the IP protocol: 6 (TCP), 17 (UDP), 132 (SCTP), 1 (ICMP of either IP version), or 0 if none is given. */
    public int protocol() {
        return protocol;
    }

    /** Returns the first allowed port, or 0 if no ports are given. */
    public int firstPort() {
        return firstPort;
    }

    /** Returns the last allowed port, inclusive, or 0 if no ports are given. */
    public int lastPort() {
        return lastPort;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AccessRule rule && text.equals(rule.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** Returns the canonical form, which {@link #parse} accepts. */
    @Override
    public String toString() {
        return text;
    }
}
