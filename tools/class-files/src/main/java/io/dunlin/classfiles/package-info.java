/**
 * The build steps that make class files from Java 25 sources run on older JDKs (docs/adr/0066), and that shorten the
 * start of the agent (docs/adr/0072) and of commands (docs/adr/0132). The classes named {@code …Task} are Ant tasks. They
 * run inside Maven's JVM, because a JVM for each module would slow down the build.
 */
@NullMarked
package io.dunlin.classfiles;

import org.jspecify.annotations.NullMarked;
