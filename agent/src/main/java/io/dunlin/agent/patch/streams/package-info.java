/** Replacements for the code paths that the JDK reserves for its own socket channels. */
@NullMarked
package io.dunlin.agent.patch.streams;

import org.jspecify.annotations.NullMarked;
