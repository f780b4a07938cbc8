/** Where the module {@code links} and an overlay node plug into a member. Not API. */
@NullMarked
package io.dunlin.gossip.hooks;

import org.jspecify.annotations.NullMarked;
