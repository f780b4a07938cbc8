/** The binary encoding of everything that managers store or send. */
@NullMarked
package io.dunlin.cluster.bytes;

import org.jspecify.annotations.NullMarked;
