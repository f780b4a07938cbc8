@NullMarked
package io.dunlin.engine.networks;

import org.jspecify.annotations.NullMarked;
