/**
 * The agent's mode for Kubernetes, in which a pod's address is on both the kernel's network and the overlay. Start with
 * {@link io.dunlin.agent.pod.PodMember}.
 */
@NullMarked
package io.dunlin.agent.pod;

import org.jspecify.annotations.NullMarked;
