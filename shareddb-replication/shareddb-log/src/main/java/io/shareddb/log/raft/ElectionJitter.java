package io.shareddb.log.raft;

import java.util.Random;

/**
 * Widens the random part of MicroRaft's election timeout by a factor of ten. MicroRaft adds 0 to 99 ms of scaled time,
 * which is at most 10 ms of real time. That is too little to avoid split votes when a vote takes two syncs.
 */
final class ElectionJitter extends Random {
    private static final long serialVersionUID = 1;
    private static final int SPREAD = 10;

    private final Random random;

    ElectionJitter(Random random) {
        super(0); // The seed is never used.
        this.random = random;
    }

    @Override
    public int nextInt(int bound) {
        return random.nextInt(bound * SPREAD);
    }
}
