package io.dunlin.kubernetes.mock;

/** Builds the API's documents. Fragments may use single quotes in place of double ones. */
public final class Json {
    public static final String HTTP = "{'name':'http','port':8080,'protocol':'TCP'}";
    public static final String NOT_READY = "'conditions':{'ready':false,'serving':false}";
    public static final String DRAINING = "'conditions':{'ready':false,'serving':true,'terminating':true}";

    private Json() {}

    /** Returns a Service whose port {@code http} is 80, with further fields of its spec. */
    public static String service(String name, String clusterIp, String... spec) {
        return object(
                "'metadata':{'name':'" + name + "','resourceVersion':'7'}",
                "'spec':" + with(spec, "'clusterIPs':['" + clusterIp + "'],'ports':[{'name':'http','port':80}]"));
    }

    public static String slice(String name, String service, String ports, String... endpoints) {
        return object(
                "'metadata':{'name':'" + name + "','resourceVersion':'8','labels':{'kubernetes.io/service-name':'"
                        + service + "'}}",
                "'endpoints':[" + String.join(",", endpoints) + "]",
                "'ports':" + (ports.isEmpty() ? "null" : "[" + ports + "]"));
    }

    /** Returns the endpoint of a pod whose UID is {@code uid-NAME}, with further fields. */
    public static String pod(String name, String address, String... fields) {
        return with(
                fields,
                "'addresses':['" + address + "'],'targetRef':{'kind':'Pod','name':'" + name + "','uid':'uid-" + name
                        + "'}");
    }

    public static String list(String version, String... items) {
        return page(version, "", items);
    }

    public static String page(String version, String next, String... items) {
        return object(
                "'metadata':{'resourceVersion':'" + version + "','continue':'" + next + "'}",
                "'items':[" + String.join(",", items) + "]");
    }

    public static String event(String type, String object) {
        return object("'type':'" + type + "'", "'object':" + object);
    }

    public static String bookmark(String version) {
        return event("BOOKMARK", "{'metadata':{'resourceVersion':'" + version + "'}}");
    }

    public static String error(int code) {
        return event("ERROR", "{'kind':'Status','metadata':{},'status':'Failure','code':" + code + "}");
    }

    public static String object(String... fields) {
        return ("{" + String.join(",", fields) + "}").replace('\'', '"');
    }

    private static String with(String[] further, String fields) {
        return further.length == 0 ? object(fields) : object(fields, String.join(",", further));
    }
}
