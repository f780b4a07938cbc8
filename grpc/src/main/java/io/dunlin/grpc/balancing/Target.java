package io.dunlin.grpc.balancing;

import io.dunlin.node.ServiceMember;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.Overlay;
import io.grpc.CallOptions;
import io.grpc.NameResolver;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The members that a channel calls. Each channel passes its own to the resolver, so no registry knows an overlay.
 *
 * @param member the name of the only member to call, or empty for all ready ones
 * @param isPreferred tests whether a member is called rather than the others
 */
public record Target(
        Overlay overlay, String service, int port, Optional<String> member, Predicate<ServiceMember> isPreferred) {
    public static final NameResolver.Args.Key<Target> KEY = NameResolver.Args.Key.create("io.dunlin.grpc.target");
    public static final CallOptions.Key<Predicate<ServiceMember>> ONLY = CallOptions.Key.create("io.dunlin.grpc.only");

    static final String SCHEME = "dunlin";

    public Target {
        var _ = ServiceSpec.named(service).port(port); // This validates both.
    }

    public String uri() {
        return SCHEME + ":///" + authority();
    }

    String authority() {
        return service + ":" + port;
    }

    boolean isUsable(ServiceMember candidate) {
        return member.isEmpty()
                ? candidate.isReady()
                : candidate.name().equalsIgnoreCase(member.get())
                        && candidate.state() != ServiceMember.State.UNREACHABLE;
    }

    /** Says why a call fails if no member is usable. */
    String describeAbsence() {
        return "service " + service + " has no "
                + member.map(name -> "reachable member " + name).orElse("ready member");
    }
}
