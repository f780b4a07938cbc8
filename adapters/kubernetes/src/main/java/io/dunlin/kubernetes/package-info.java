/**
 * A pod's view of its cluster. {@link io.dunlin.kubernetes.ClusterWatch} follows the API server, and publishes each
 * state as a {@link io.dunlin.kubernetes.ClusterView}. Not API.
 *
 * <p>A <em>member</em> is a pod that was given the agent. Each namespace has two headless Services, {@code
 * dunlin-permissive} and {@code dunlin-strict}, whose EndpointSlices list its members whether or not they are ready.
 */
@NullMarked
package io.dunlin.kubernetes;

import org.jspecify.annotations.NullMarked;
