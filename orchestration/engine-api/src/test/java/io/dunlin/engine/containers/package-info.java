@NullMarked
package io.dunlin.engine.containers;

import org.jspecify.annotations.NullMarked;
