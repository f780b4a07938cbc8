package io.dunlin.tcp.linux;

/** What the applications on two hosts do, and the path between them. */
record Scenario(String name, Conditions conditions, Script script) {
    /** The steps of a scenario, which record their results in the trial. */
    interface Script {
        void run(Trial trial) throws Exception;
    }

    @Override
    public String toString() {
        return name + " (" + conditions + ")";
    }
}
