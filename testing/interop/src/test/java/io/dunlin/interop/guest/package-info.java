/** Checks that an application's choices do not break the node, and that the node does not change the application. */
@NullMarked
package io.dunlin.interop.guest;

import org.jspecify.annotations.NullMarked;
