@NullMarked
package io.dunlin.docker;

import org.jspecify.annotations.NullMarked;
