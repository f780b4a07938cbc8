@NullMarked
package io.dunlin.runners.containers.engine;

import org.jspecify.annotations.NullMarked;
