@NullMarked
package io.dunlin.nio.stream;

import org.jspecify.annotations.NullMarked;
