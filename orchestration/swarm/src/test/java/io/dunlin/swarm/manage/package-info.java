@NullMarked
package io.dunlin.swarm.manage;

import org.jspecify.annotations.NullMarked;
