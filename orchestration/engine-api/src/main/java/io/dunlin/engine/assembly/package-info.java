/** Assembles the Engine API from its server and the routes of each resource. */
@NullMarked
package io.dunlin.engine.assembly;

import org.jspecify.annotations.NullMarked;
