package io.dunlin.swarm;

/**
 * The result of running a health command once.
 *
 * @param isHealthy whether the command exited with code 0 before its timeout
 * @param output the beginning of the command's output, or the reason why it did not finish
 */
public record ProbeResult(boolean isHealthy, String output) {}
