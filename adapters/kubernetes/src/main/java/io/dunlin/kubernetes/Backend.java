package io.dunlin.kubernetes;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * A destination that kube-proxy may choose for a connection to a Service.
 *
 * @param address the endpoint's address, with the target port
 * @param member the member whose UID the endpoint names, or null if there is none
 */
public record Backend(InetSocketAddress address, @Nullable Pod member) {}
