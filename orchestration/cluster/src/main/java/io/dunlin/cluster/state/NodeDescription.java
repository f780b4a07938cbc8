package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node reports about its host, for placement constraints. It is stored from {@link ClusterState#EXTENDED_LEVEL}
 * on. A value that is not known is empty.
 *
 * @param hostname the host's name, which need not be unique
 * @param os the operating system as Docker names it, such as {@code linux}
 * @param architecture the processor architecture as Docker names it, such as {@code x86_64}
 * @param engineLabels the labels of the node's container engine
 * @param version the node's version of Dunlin
 */
public record NodeDescription(
        String hostname, String os, String architecture, SortedMap<String, String> engineLabels, String version) {
    public static final NodeDescription NONE = new NodeDescription("", "", "", new TreeMap<>());

    private static final int MAX_TEXT_LENGTH = 255;
    private static final int MAX_LABELS = 64;

    public NodeDescription {
        engineLabels = Collections.unmodifiableSortedMap(new TreeMap<>(engineLabels));
    }

    public NodeDescription(String hostname, String os, String architecture, SortedMap<String, String> engineLabels) {
        this(hostname, os, architecture, engineLabels, "");
    }

    public NodeDescription version(String other) {
        return new NodeDescription(hostname, os, architecture, engineLabels, other);
    }

    /**
     * Returns a copy without the values that are too long or contain control characters, and without surplus labels.
     * Workers are not trusted, and the managers store these values and print them on terminals.
     */
    NodeDescription sanitized() {
        var labels = new TreeMap<String, String>();
        engineLabels.entrySet().stream()
                .filter(label -> isValid(label.getKey()) && isValid(label.getValue()))
                .limit(MAX_LABELS)
                .forEach(label -> labels.put(label.getKey(), label.getValue()));
        return new NodeDescription(
                validOrEmpty(hostname), validOrEmpty(os), validOrEmpty(architecture), labels, validOrEmpty(version));
    }

    private static String validOrEmpty(String text) {
        return isValid(text) ? text : "";
    }

    private static boolean isValid(String text) {
        return text.length() <= MAX_TEXT_LENGTH && text.chars().noneMatch(Character::isISOControl);
    }

    void write(ByteWriter out) {
        out.string(hostname)
                .string(os)
                .string(architecture)
                .stringMap(engineLabels)
                .string(version);
    }

    static NodeDescription read(ByteReader in) {
        return new NodeDescription(in.string(), in.string(), in.string(), in.stringMap(), in.string());
    }
}
