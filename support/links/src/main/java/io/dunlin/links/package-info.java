/**
 * Long-lived TCP connections between members, for nodes that cannot be dialed. A connection is plain TCP, TLS, or a
 * tunnel through an HTTP proxy. This package knows nothing of membership. Start with
 * {@link io.dunlin.links.Links}.
 */
@NullMarked
package io.dunlin.links;

import org.jspecify.annotations.NullMarked;
