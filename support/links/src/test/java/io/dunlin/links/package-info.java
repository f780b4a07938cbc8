@NullMarked
package io.dunlin.links;

import org.jspecify.annotations.NullMarked;
