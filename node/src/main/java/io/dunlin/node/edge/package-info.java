/** Where the overlay meets the host: the ingress routing mesh, the egress gateway and DNS. */
@NullMarked
package io.dunlin.node.edge;

import org.jspecify.annotations.NullMarked;
