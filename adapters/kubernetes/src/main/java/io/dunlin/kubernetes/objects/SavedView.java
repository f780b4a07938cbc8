package io.dunlin.kubernetes.objects;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The file that keeps a view's objects while a container restarts. It is one JSON object, whose first field is {@code
 * "version": 1}. Each further field is the path of a resource, with an array of its objects in the API's own form.
 */
public final class SavedView {
    private static final int VERSION = 1;

    private long footprint;

    private SavedView() {}

    /** Replaces the file through {@code NAME.new}. It is not synced, because a pod does not outlive its node. */
    public static void save(Path file, Map<Resource, List<ApiObject>> objects) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            try (OutputStream out = Files.newOutputStream(next)) {
                write(out, objects);
            }
            Files.move(next, file, ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /** Returns the saved objects of those wanted resources that the file has, and closes the stream. */
    public static Map<Resource, List<ApiObject>> read(InputStream in, Collection<Resource> wanted) throws IOException {
        var byPath = new HashMap<String, Resource>();
        for (Resource resource : wanted) {
            byPath.put(resource.path(), resource);
        }
        try (var json = new JsonCursor(in)) {
            json.nextDocument();
            json.expect("version".equals(json.firstField()) && json.number() == VERSION, "version " + VERSION);
            var saved = new SavedView();
            var objects = new HashMap<Resource, List<ApiObject>>();
            for (String path = json.nextField(); path != null; path = json.nextField()) {
                Resource resource = byPath.get(path);
                if (resource == null) {
                    json.skip();
                } else {
                    objects.put(resource, saved.readItems(json, resource.kind()));
                }
            }
            return objects;
        }
    }

    private List<ApiObject> readItems(JsonCursor json, Resource.Kind kind) throws IOException {
        var items = new ArrayList<ApiObject>();
        ListPage.readItems(json, kind, object -> {
            footprint += object.footprint();
            LimitException.checkTotal(footprint);
            items.add(object);
        });
        return items;
    }

    static void write(OutputStream out, Map<Resource, List<ApiObject>> objects) throws IOException {
        try (JsonGenerator json = JsonCursor.factory().createGenerator(out)) {
            json.writeStartObject();
            json.writeNumberField("version", VERSION);
            for (var entry : objects.entrySet()) {
                json.writeArrayFieldStart(entry.getKey().path());
                for (ApiObject object : entry.getValue()) {
                    json.writeStartObject();
                    if (object instanceof Service service) {
                        write(json, service);
                    } else if (object instanceof EndpointSlice slice) {
                        write(json, slice);
                    }
                    json.writeEndObject();
                }
                json.writeEndArray();
            }
            json.writeEndObject();
        }
    }

    private static void write(JsonGenerator json, Service service) throws IOException {
        writeMetadata(json, service, service.hasOtherProxy() ? Map.of(ObjectReader.PROXY_LABEL, "") : Map.of());
        json.writeObjectFieldStart("spec");
        writeAddresses(json, "clusterIPs", service.clusterIps());
        if (!service.externalIps().isEmpty()) {
            writeAddresses(json, "externalIPs", service.externalIps());
        }
        writePorts(json, service.ports());
        json.writeStringField("internalTrafficPolicy", service.isLocal() ? "Local" : "Cluster");
        if (service.affinitySeconds() > 0) {
            json.writeStringField("sessionAffinity", "ClientIP");
            json.writeObjectFieldStart("sessionAffinityConfig");
            json.writeObjectFieldStart("clientIP");
            json.writeNumberField("timeoutSeconds", service.affinitySeconds());
            json.writeEndObject();
            json.writeEndObject();
        }
        json.writeEndObject();
        if (!service.proxiedIps().isEmpty()) {
            writeProxies(json, service.proxiedIps());
        }
    }

    private static void writeProxies(JsonGenerator json, List<InetAddress> addresses) throws IOException {
        json.writeObjectFieldStart("status");
        json.writeObjectFieldStart("loadBalancer");
        json.writeArrayFieldStart("ingress");
        for (InetAddress address : addresses) {
            json.writeStartObject();
            json.writeStringField("ip", address.getHostAddress());
            json.writeStringField("ipMode", "Proxy");
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, EndpointSlice slice) throws IOException {
        writeMetadata(json, slice, Map.of(ObjectReader.SERVICE_LABEL, slice.service()));
        writePorts(json, slice.ports());
        json.writeArrayFieldStart("endpoints");
        for (Endpoint endpoint : slice.endpoints()) {
            write(json, endpoint);
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, Endpoint endpoint) throws IOException {
        json.writeStartObject();
        writeAddresses(json, "addresses", List.of(endpoint.address()));
        json.writeStringField("nodeName", endpoint.node());
        json.writeStringField("zone", endpoint.zone());

        json.writeObjectFieldStart("targetRef");
        json.writeStringField("uid", endpoint.uid());
        json.writeStringField("name", endpoint.pod());
        json.writeEndObject();

        if (!endpoint.isReady() || !endpoint.isServing() || endpoint.isTerminating()) {
            json.writeObjectFieldStart("conditions");
            json.writeBooleanField("ready", endpoint.isReady());
            json.writeBooleanField("serving", endpoint.isServing());
            json.writeBooleanField("terminating", endpoint.isTerminating());
            json.writeEndObject();
        }
        if (!endpoint.forNodes().isEmpty() || !endpoint.forZones().isEmpty()) {
            json.writeObjectFieldStart("hints");
            writeHints(json, "forNodes", endpoint.forNodes());
            writeHints(json, "forZones", endpoint.forZones());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void writeMetadata(JsonGenerator json, ApiObject object, Map<String, String> labels)
            throws IOException {
        json.writeObjectFieldStart("metadata");
        json.writeStringField("name", object.name());
        json.writeObjectFieldStart("labels");
        for (var label : labels.entrySet()) {
            json.writeStringField(label.getKey(), label.getValue());
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void writeAddresses(JsonGenerator json, String field, List<InetAddress> addresses)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (InetAddress address : addresses) {
            json.writeString(address.getHostAddress());
        }
        json.writeEndArray();
    }

    private static void writePorts(JsonGenerator json, List<Port> ports) throws IOException {
        json.writeArrayFieldStart("ports");
        for (Port port : ports) {
            json.writeStartObject();
            json.writeStringField("name", port.name());
            json.writeNumberField("port", port.number());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeHints(JsonGenerator json, String field, List<String> names) throws IOException {
        json.writeArrayFieldStart(field);
        for (String name : names) {
            json.writeStartObject();
            json.writeStringField("name", name);
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
