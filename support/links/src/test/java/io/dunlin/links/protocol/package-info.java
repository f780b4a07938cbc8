@NullMarked
package io.dunlin.links.protocol;

import org.jspecify.annotations.NullMarked;
