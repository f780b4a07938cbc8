/**
 * Patches for the parts of Netty that bypass the JDK: its native transports and its DNS client. Nothing here depends on
 * Netty, since an application may contain several versions of it under any package prefix.
 */
@NullMarked
package io.dunlin.agent.patch.netty;

import org.jspecify.annotations.NullMarked;
