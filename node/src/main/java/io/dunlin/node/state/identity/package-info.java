/**
 * Maps each overlay address to the endpoint that uses it, with that endpoint's services and labels. Network policy and
 * {@link io.dunlin.node.Caller} both read this mapping. Start with {@link io.dunlin.node.state.identity.Identities}.
 */
@NullMarked
package io.dunlin.node.state.identity;

import org.jspecify.annotations.NullMarked;
