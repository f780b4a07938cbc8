package io.dunlin.kubernetes.objects;

/**
 * A TCP port of a Service, or a target port of an EndpointSlice.
 *
 * @param name links the two, and is empty for a Service's only port
 */
public record Port(String name, int number) {
    long footprint() {
        return 72L + name.length();
    }
}
