package io.dunlin.kubernetes.objects;

/** An immutable object of the Kubernetes API. */
public sealed interface ApiObject permits Service, EndpointSlice {
    /** The limit of the total {@link #footprint} of all namespaces, which is about 60,000 endpoints. */
    long MAX_TOTAL_BYTES = 24 << 20;

    /** Returns the name, which is unique in the object's {@link Resource}. */
    String name();

    /** Estimates the bytes of heap that this object retains. */
    long footprint();
}
