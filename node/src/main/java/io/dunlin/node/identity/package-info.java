/**
 * Maps each overlay address to the endpoint that uses it, with that endpoint's services and labels. Network policy and
 * {@link io.dunlin.node.Caller} both read this mapping. Start with {@link io.dunlin.node.identity.Identities}.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.identity;

import org.jspecify.annotations.NullMarked;
