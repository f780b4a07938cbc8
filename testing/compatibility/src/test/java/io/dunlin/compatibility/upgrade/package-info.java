/** Tests rolling upgrades of swarms that run tasks, with the program of a release and the current one. */
@NullMarked
package io.dunlin.compatibility.upgrade;

import org.jspecify.annotations.NullMarked;
