/**
 * Tests that run third-party programs with the agent, as an ordinary user on an encrypted network, while the underlay is
 * captured. The programs are the stand-alone projects in {@code testing/interop/programs}, which do not depend on Dunlin.
 */
@NullMarked
package io.dunlin.interop.programs;

import org.jspecify.annotations.NullMarked;
