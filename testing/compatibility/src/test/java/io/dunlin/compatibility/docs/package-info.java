/** Checks that the Java code in the documentation compiles, and that its programs print what the pages show. */
@NullMarked
package io.dunlin.compatibility.docs;

import org.jspecify.annotations.NullMarked;
