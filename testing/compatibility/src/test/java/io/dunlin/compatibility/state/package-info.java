/** Tests that the current build reads the state that each release stored. */
@NullMarked
package io.dunlin.compatibility.state;

import org.jspecify.annotations.NullMarked;
