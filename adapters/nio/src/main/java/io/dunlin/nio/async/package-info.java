/**
 * Asynchronous TCP channels and their groups. A connection on the overlay is a non-blocking socket channel that a
 * polling thread drives. A connection on the host is one of the JDK's asynchronous channels.
 */
@NullMarked
package io.dunlin.nio.async;

import org.jspecify.annotations.NullMarked;
