package io.dunlin.kubernetes.objects;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one object, with the API's defaults. That is a Service or an EndpointSlice, or in a watch also a bookmark
 * or a Status. What kube-proxy does not use for TCP is left out: other protocols, ports without a number, an endpoint's
 * further addresses, and addresses that are names.
 */
final class ObjectReader {
    static final String SERVICE_LABEL = "kubernetes.io/service-name";
    static final String PROXY_LABEL = "service.kubernetes.io/service-proxy-name";

    // These are the API's own limits.
    static final int MAX_ENDPOINTS = 1000;
    static final int MAX_PORTS = 20_000;
    static final int MAX_HINTS = 8;
    static final int MAX_CLUSTER_IPS = 2;

    /** The API has no such limit. */
    private static final int MAX_EXTERNAL_IPS = 10_000;

    private static final int DEFAULT_AFFINITY_SECONDS = 10_800;

    private final JsonCursor json;
    private final List<InetAddress> clusterIps = new ArrayList<>();
    private final List<InetAddress> externalIps = new ArrayList<>();
    private final List<InetAddress> proxiedIps = new ArrayList<>();
    private final List<Port> ports = new ArrayList<>();
    private final List<Endpoint> endpoints = new ArrayList<>();
    private String name = "";
    private String version = "";
    private String service = "";
    private boolean hasOtherProxy;
    private boolean hasNames;
    private boolean isLocal;
    private boolean hasAffinity;
    private int affinitySeconds = DEFAULT_AFFINITY_SECONDS;
    private int code;

    private ObjectReader(JsonCursor json) {
        this.json = json;
    }

    /** Reads the object at the cursor. */
    static ObjectReader read(JsonCursor json) throws IOException {
        var object = new ObjectReader(json);
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "metadata" -> object.readMetadata();
                case "spec" -> object.readSpec();
                case "status" -> object.readStatus();
                case "ports" -> object.readPorts();
                case "endpoints" -> object.readEndpoints();
                case "addressType" -> object.hasNames = json.text().equals("FQDN");
                case "code" -> object.code = json.number();
                default -> json.skip();
            }
        }
        return object;
    }

    ApiObject as(Resource.Kind kind) throws IOException {
        json.expect(!name.isEmpty(), "an object with a name");
        return switch (kind) {
            case SERVICES ->
                new Service(
                        name,
                        clusterIps,
                        externalIps,
                        proxiedIps,
                        ports,
                        isLocal,
                        hasAffinity ? affinitySeconds : 0,
                        hasOtherProxy);
            case SLICES -> new EndpointSlice(name, service, ports, hasNames ? List.of() : endpoints);
        };
    }

    String version() throws IOException {
        json.expect(!version.isEmpty(), "an object with a resourceVersion");
        return version;
    }

    /** Returns the HTTP status code of a Status. */
    int code() {
        return code;
    }

    private void readMetadata() throws IOException {
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "name" -> name = json.name();
                case "resourceVersion" -> version = json.name();
                case "labels" -> readLabels();
                default -> json.skip();
            }
        }
    }

    private void readLabels() throws IOException {
        for (String label = json.firstField(); label != null; label = json.nextField()) {
            hasOtherProxy |= label.equals(PROXY_LABEL);
            if (label.equals(SERVICE_LABEL)) {
                service = json.name();
            }
            json.skip();
        }
    }

    private void readSpec() throws IOException {
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "clusterIPs" -> readAddresses(clusterIps, MAX_CLUSTER_IPS, "cluster IPs");
                case "externalIPs" -> readAddresses(externalIps, MAX_EXTERNAL_IPS, "external IPs");
                case "ports" -> readPorts();
                case "internalTrafficPolicy" -> isLocal = json.text().equals("Local");
                case "sessionAffinity" -> hasAffinity = json.text().equals("ClientIP");
                case "sessionAffinityConfig" -> readAffinityConfig();
                default -> json.skip();
            }
        }
    }

    private void readAffinityConfig() throws IOException {
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "clientIP" -> readAffinityConfig();
                case "timeoutSeconds" -> affinitySeconds = Math.max(0, json.number());
                default -> json.skip();
            }
        }
    }

    private void readAddresses(List<InetAddress> list, int limit, String plural) throws IOException {
        for (boolean more = json.firstElement(); more; more = json.nextElement()) {
            add(list, address(json.text()), limit, plural);
        }
    }

    private void readStatus() throws IOException {
        if (!json.isObject()) {
            json.skip(); // In a Status, this field is a word.
            return;
        }
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            if (field.equals("loadBalancer")) {
                readLoadBalancer();
            } else {
                json.skip();
            }
        }
    }

    private void readLoadBalancer() throws IOException {
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            if (!field.equals("ingress")) {
                json.skip();
                continue;
            }
            for (boolean more = json.firstElement(); more; more = json.nextElement()) {
                readIngress();
            }
        }
    }

    private void readIngress() throws IOException {
        InetAddress address = null;
        boolean isProxy = false;
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "ip" -> address = address(json.text());
                case "ipMode" -> isProxy = json.text().equals("Proxy");
                default -> json.skip();
            }
        }
        add(isProxy ? proxiedIps : externalIps, address, MAX_EXTERNAL_IPS, "external IPs");
    }

    private void readPorts() throws IOException {
        for (boolean more = json.firstElement(); more; more = json.nextElement()) {
            add(ports, readPort(), MAX_PORTS, "ports");
        }
    }

    private @Nullable Port readPort() throws IOException {
        String portName = "";
        int number = 0;
        boolean isTcp = true;
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "name" -> portName = json.name();
                case "port" -> number = json.number();
                case "protocol" -> isTcp = json.text().equals("TCP");
                default -> json.skip();
            }
        }
        return isTcp && number > 0 && number <= 0xffff ? new Port(portName, number) : null;
    }

    private void readEndpoints() throws IOException {
        for (boolean more = json.firstElement(); more; more = json.nextElement()) {
            add(endpoints, new EndpointFields().read(), MAX_ENDPOINTS, "endpoints");
        }
    }

    private static <T> void add(List<T> list, @Nullable T element, int limit, String plural) throws LimitException {
        if (element != null) {
            if (list.size() == limit) {
                throw new LimitException("an object has more than " + limit + " " + plural);
            }
            list.add(element);
        }
    }

    /** Returns null for what is no address, such as the cluster IP {@code None}. */
    private static @Nullable InetAddress address(String text) {
        try {
            return IpAddress.parse(text).toInetAddress();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private final class EndpointFields {
        private final List<String> forNodes = new ArrayList<>();
        private final List<String> forZones = new ArrayList<>();
        private @Nullable InetAddress address;
        private String uid = "";
        private String pod = "";
        private String node = "";
        private String zone = "";
        private boolean isReady = true;
        private boolean isServing = true;
        private boolean isTerminating;

        @Nullable
        Endpoint read() throws IOException {
            for (String field = json.firstField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "addresses" -> readAddresses();
                    case "conditions" -> readConditions();
                    case "targetRef" -> readTarget();
                    case "nodeName" -> node = json.name();
                    case "zone" -> zone = json.name();
                    case "hints" -> readHints();
                    default -> json.skip();
                }
            }
            return address == null
                    ? null
                    : new Endpoint(
                            address, uid, pod, node, zone, isReady, isServing, isTerminating, forNodes, forZones);
        }

        private void readAddresses() throws IOException {
            if (json.firstElement()) {
                address = address(json.text());
                while (json.nextElement()) {
                    json.skip();
                }
            }
        }

        private void readConditions() throws IOException {
            for (String field = json.firstField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "ready" -> isReady = json.flag();
                    case "serving" -> isServing = json.flag();
                    case "terminating" -> isTerminating = json.flag();
                    default -> json.skip();
                }
            }
        }

        private void readTarget() throws IOException {
            boolean isPod = true;
            for (String field = json.firstField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "kind" -> isPod = json.text().equals("Pod");
                    case "uid" -> uid = reference();
                    case "name" -> pod = reference();
                    default -> json.skip();
                }
            }
            if (!isPod) {
                uid = "";
                pod = "";
            }
        }

        /** The API does not validate a reference, so one that is too long for a pod's must not fail the whole list. */
        private String reference() throws IOException {
            String text = json.text();
            return text.length() <= JsonCursor.MAX_NAME_CHARS ? text : "";
        }

        private void readHints() throws IOException {
            for (String field = json.firstField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "forNodes" -> readNames(forNodes);
                    case "forZones" -> readNames(forZones);
                    default -> json.skip();
                }
            }
        }

        private void readNames(List<String> names) throws IOException {
            for (boolean more = json.firstElement(); more; more = json.nextElement()) {
                for (String field = json.firstField(); field != null; field = json.nextField()) {
                    if (field.equals("name")) {
                        add(names, json.name(), MAX_HINTS, "hints for an endpoint");
                    }
                    json.skip();
                }
            }
        }
    }
}
