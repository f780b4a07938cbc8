/** Parses and validates the text forms of exported values. */
@NullMarked
package io.dunlin.node.syntax;

import org.jspecify.annotations.NullMarked;
