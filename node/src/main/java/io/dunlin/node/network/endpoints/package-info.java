/** The endpoints of a network, local and static, and the addresses that they own. */
@NullMarked
package io.dunlin.node.network.endpoints;

import org.jspecify.annotations.NullMarked;
