package io.dunlin.node;

import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a service together with the policy that says who may call it. {@link ServiceSpec#allowFrom} and
 * {@link ServiceSpec#policy} create it. Immutable; each setter returns a modified copy.
 */
public final class RestrictedServiceSpec {
    private final ServiceSpec spec;
    private final AccessPolicy policy;

    RestrictedServiceSpec(ServiceSpec spec, AccessPolicy policy) {
        this.spec = spec;
        this.policy = Objects.requireNonNull(policy, "policy");
    }

    /** Returns the specification of the service. */
    public ServiceSpec spec() {
        return spec;
    }

    /** Returns the service's policy. */
    public AccessPolicy policy() {
        return policy;
    }

    /**
     * Adds rules in the syntax of {@link AccessRule}, and keeps the policy's mode.
     *
     * @throws IllegalArgumentException if a rule is invalid, or there are too many
     */
    public RestrictedServiceSpec allowFrom(String... rules) {
        var all = new ArrayList<>(policy.rules());
        all.addAll(AccessPolicy.allowFrom(rules).rules());
        AccessPolicy extended = AccessPolicy.of(all);
        return new RestrictedServiceSpec(spec, policy.isAudit() ? extended.audit() : extended);
    }

    /** Selects {@linkplain AccessPolicy#audit audit mode}, in which the rules only count what they would deny. */
    public RestrictedServiceSpec audit() {
        return new RestrictedServiceSpec(spec, policy.audit());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RestrictedServiceSpec that && spec.equals(that.spec) && policy.equals(that.policy);
    }

    @Override
    public int hashCode() {
        return Objects.hash(spec, policy);
    }

    @Override
    public String toString() {
        return spec + ", " + policy;
    }
}
