package io.dunlin.kubernetes.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;

/** All objects of one kind in one namespace: what one request lists or watches. */
public record Resource(String namespace, Kind kind) {
    /** The kinds of objects that a view needs. */
    public enum Kind {
        SERVICES("/api/v1", "services"),
        SLICES("/apis/discovery.k8s.io/v1", "endpointslices");

        private final String group;
        private final String plural;

        Kind(String group, String plural) {
            this.group = group;
            this.plural = plural;
        }

        /** Returns the kind's name in a URL or a Role. */
        public String plural() {
            return plural;
        }
    }

    public static Resource services(String namespace) {
        return new Resource(namespace, Kind.SERVICES);
    }

    public static Resource slices(String namespace) {
        return new Resource(namespace, Kind.SLICES);
    }

    /** Returns the path of the resource's URL. */
    public String path() {
        return kind.group + "/namespaces/" + URLEncoder.encode(namespace, UTF_8) + "/" + kind.plural;
    }

    @Override
    public String toString() {
        return kind.plural + " in namespace " + namespace;
    }
}
