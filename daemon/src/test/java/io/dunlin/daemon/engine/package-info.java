@NullMarked
package io.dunlin.daemon.engine;

import org.jspecify.annotations.NullMarked;
