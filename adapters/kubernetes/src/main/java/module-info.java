/** Gives a pod a read-only view of Services and EndpointSlices. It has no API: only the Java agent uses it. */
@SuppressWarnings("module") // the agent has no module descriptor, and loads these classes from its own jar
module io.dunlin.kubernetes {
    requires com.fasterxml.jackson.core;
    requires transitive io.dunlin.overlay;
    requires io.dunlin.vxlan;
    requires static transitive org.jspecify;

    exports io.dunlin.kubernetes to
            io.dunlin.agent;
    exports io.dunlin.kubernetes.routing to
            io.dunlin.agent;
}
