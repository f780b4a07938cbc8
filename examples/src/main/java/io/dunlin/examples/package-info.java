/** Small example programs that embed a node. They are a good starting point for a new application. */
@NullMarked
package io.dunlin.examples;

import org.jspecify.annotations.NullMarked;
