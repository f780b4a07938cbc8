package io.dunlin.gossip;

/**
 * Decides whether a generation of a member's rows belongs to that member's current {@linkplain Runs run}. Both numbers are
 * times on the member's clock, and a run takes its first generation just before its ID. Confined to the protocol thread.
 *
 * <ol>
 *   <li>A generation is current if it follows the ID of the previous run, and does not precede the current ID by much.
 *   <li>Any other is current only once the member itself has reported it. That covers a slow start, and a clock that was
 *       set back.
 * </ol>
 */
final class OwnerRun {
    /** How far a generation may precede its run's ID without a confirmation. It matters if the previous ID is unknown. */
    private static final long START_MILLIS = 2000;

    private long id;
    private long firstGeneration;
    private long confirmed;

    /**
     * Records the member's run ID, and returns whether it replaces that of another run.
     *
     * @param latest the ID, or 0 if it is unknown
     * @param stored the generation of the stored rows
     */
    boolean update(long latest, long stored) {
        if (latest == id) {
            return false;
        }
        boolean isRestart = id != 0;
        firstGeneration = latest > id ? Math.max(id + 1, latest - START_MILLIS) : stored + 1;
        confirmed = 0;
        id = latest;
        return isRestart;
    }

    /** Records the generation that the member has reported as its own. */
    void confirm(long generation) {
        confirmed = generation;
    }

    boolean hasWritten(long generation) {
        return generation >= firstGeneration || generation == confirmed;
    }
}
