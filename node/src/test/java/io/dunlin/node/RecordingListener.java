package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the calls of a subscription as lines of text. */
class RecordingListener implements ClusterListener {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private int checked;

    /** Receives each call. Subclasses block or throw here. */
    void on(String event) {
        events.add(event);
    }

    /** Waits for the next events, and checks them. */
    void expect(String... next) {
        await(events::toString, () -> events.size() >= checked + next.length);
        assertThat(events().subList(checked, checked + next.length)).containsExactly(next);
        checked += next.length;
    }

    List<String> events() {
        return new ArrayList<>(events);
    }

    @Override
    public void nodeJoined(String node) {
        on("joined " + node);
    }

    @Override
    public void nodeFailed(String node) {
        on("failed " + node);
    }

    @Override
    public void nodeLeft(String node) {
        on("left " + node);
    }

    @Override
    public void nodeRestarted(String node) {
        on("restarted " + node);
    }

    @Override
    public void endpointAdded(String network, PeerEndpoint endpoint) {
        on("added " + text(network, endpoint));
    }

    @Override
    public void endpointChanged(String network, PeerEndpoint before, PeerEndpoint now) {
        on("changed " + text(network, now));
    }

    @Override
    public void endpointRemoved(String network, PeerEndpoint endpoint) {
        on("removed " + text(network, endpoint));
    }

    @Override
    public void initialized() {
        on("initialized");
    }

    private static String text(String network, PeerEndpoint endpoint) {
        return network + "/" + endpoint.name() + "@" + endpoint.node() + (endpoint.isHeld() ? " held" : "");
    }
}
