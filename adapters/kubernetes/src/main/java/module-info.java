/** Gives a pod a view of Services, and pairs it with other pods. It has no API: only the Java agent uses it. */
@SuppressWarnings("module") // the agent has no module descriptor, and loads these classes from its own jar
module io.dunlin.kubernetes {
    requires com.fasterxml.jackson.core;
    requires transitive io.dunlin.node;
    requires static transitive org.jspecify;

    exports io.dunlin.kubernetes to
            io.dunlin.agent;
    exports io.dunlin.kubernetes.pairs to
            io.dunlin.agent;
    exports io.dunlin.kubernetes.routing to
            io.dunlin.agent;
}
