package io.dunlin.agent.options;

import io.dunlin.agent.endpoint.NamePolicy;
import io.dunlin.common.text.Excerpt;
import io.dunlin.overlay.input.MemberValues;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;

/** Parses the options that assign host names to the overlay: {@code kubernetes-domain} and {@code overlay-name}. */
final class NameOptions {
    private static final int MAX_DOMAIN_LENGTH = 253;

    private NameOptions() {}

    /** Returns the policy that the options describe. The JVM's own service needs no declaration. */
    static NamePolicy parse(OptionValues values) {
        Optional<String> domain = values.one(Option.KUBERNETES_DOMAIN, NameOptions::domain);
        var declared = new HashSet<>(values.all(Option.OVERLAY_NAME, NameOptions::shortName));
        declared.addAll(values.all(Option.SERVICE, text -> text.toLowerCase(Locale.ROOT)));
        return new NamePolicy(domain, declared);
    }

    private static String domain(String text) {
        String domain = text.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (domain.length() > MAX_DOMAIN_LENGTH || !domain.matches("[a-z0-9-]+\\.svc(\\.[a-z0-9-]+)+")) {
            throw new IllegalArgumentException("invalid domain \"" + Excerpt.of(text)
                    + "\": expected NAMESPACE.svc.CLUSTER_DOMAIN, such as " + Option.KUBERNETES_DOMAIN.example());
        }
        return domain;
    }

    /** A longer form such as {@code web.shop} is refused, because it would leave the other forms unprotected. */
    private static String shortName(String text) {
        if (text.contains(".")) {
            throw new IllegalArgumentException("invalid name \"" + Excerpt.of(text)
                    + "\": expected a service or an endpoint without dots, such as web");
        }
        return MemberValues.hostName("service", text).toLowerCase(Locale.ROOT);
    }
}
