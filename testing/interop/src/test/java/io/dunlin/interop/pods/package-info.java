/** Tests the agent's mode for Kubernetes in network namespaces. {@code testing/kubernetes} runs it on a real cluster. */
@NullMarked
package io.dunlin.interop.pods;

import org.jspecify.annotations.NullMarked;
