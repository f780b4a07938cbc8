/** Services, their backends and the backends' health, combined from local state and gossip. */
@NullMarked
package io.dunlin.node.state.services;

import org.jspecify.annotations.NullMarked;
