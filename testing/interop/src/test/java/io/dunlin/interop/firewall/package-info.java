/** Tests what a program under the agent may exchange with the host's networks. */
@NullMarked
package io.dunlin.interop.firewall;

import org.jspecify.annotations.NullMarked;
