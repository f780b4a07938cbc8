/**
 * Packet capture at the devices of local endpoints. A packet takes these steps:
 *
 * <ol>
 *   <li>A worker's {@link io.dunlin.node.packet.capture.Tap} copies it into a {@code CaptureRing}, or counts it as
 *       dropped if the ring is full. The worker never waits for the reader, and never wakes it.
 *   <li>{@link io.dunlin.node.packet.capture.CaptureReader} merges the rings of all workers by time, on the thread that
 *       reads.
 *   <li>{@code WirePackets} performs the segmentation and checksumming that were offloaded.
 *   <li>{@code PcapngWriter} encodes the result.
 * </ol>
 *
 * <p>{@link io.dunlin.node.packet.capture.Captures} gives the workers a new tap whenever a capture starts or stops, or
 * one of its devices comes or goes. Without a capture, a worker has no tap.
 */
@NullMarked
package io.dunlin.node.packet.capture;

import org.jspecify.annotations.NullMarked;
