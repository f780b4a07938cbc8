/**
 * The ingress routing mesh: host ports that forward to services, on whichever nodes their backends run. {@code TcpPort}
 * describes the path from a client to a backend.
 */
@NullMarked
package io.dunlin.node.edge.mesh;

import org.jspecify.annotations.NullMarked;
