/**
 * The ingress routing mesh: host ports that forward to services, on whichever nodes their backends run. {@code TcpPort}
 * describes the path from a client to a backend.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.mesh;

import org.jspecify.annotations.NullMarked;
