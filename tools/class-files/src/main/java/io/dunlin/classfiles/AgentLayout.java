package io.dunlin.classfiles;

/** The names in the agent's jar, as its {@code AgentClassLoader} reads them. */
final class AgentLayout {
    static final String HIDDEN = "META-INF/dunlin-agent/";
    static final String OURS = "io/dunlin/";
    static final String SUFFIX = ".class.data";

    private AgentLayout() {}
}
