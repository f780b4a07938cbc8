/**
 * What a program may exchange with the host's networks. This package depends only on the node and on the channels, and not
 * on the rest of the agent.
 */
@NullMarked
package io.dunlin.agent.firewall;

import org.jspecify.annotations.NullMarked;
