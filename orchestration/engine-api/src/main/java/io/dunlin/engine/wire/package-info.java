/** HTTP/1.1 messages on a blocking socket, parsed by Netty's codec. */
@NullMarked
package io.dunlin.engine.wire;

import org.jspecify.annotations.NullMarked;
