@NullMarked
package io.dunlin.links.routing;

import org.jspecify.annotations.NullMarked;
