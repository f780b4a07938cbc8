/** Compares an endpoint's sockets with the JDK's, and checks what happens to them when the endpoint closes. */
@NullMarked
package io.dunlin.node.sockets;

import org.jspecify.annotations.NullMarked;
