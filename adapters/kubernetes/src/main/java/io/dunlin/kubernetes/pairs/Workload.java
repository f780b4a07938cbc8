package io.dunlin.kubernetes.pairs;

import java.util.Map;

/**
 * What a program says about itself to its peers. Any holder of the key can claim any of it.
 *
 * @param id the platform's identifier, which tells apart the successive holders of an address
 * @param service the name that access rules refer to, or an empty string
 */
public record Workload(String id, String name, String service, Map<String, String> labels) {
    public Workload {
        labels = Map.copyOf(labels);
    }
}
