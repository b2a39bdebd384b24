package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.io.Folders;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs seeded schedules of {@link ArchiveSimulation}.
 * {@code -Dshareddb.simulation.schedules=10000 -Dshareddb.test.seed=1} runs that many, starting at that seed.
 */
@Tag(Tags.RANDOM)
class ArchiveSimulationTest {
    private static final int SCHEDULES = Depth.rounds("shareddb.simulation.schedules", 15, 200, 10_000);

    @Test
    void everyClaimedMomentCanBeRebuilt(@TempDir Path directory) throws IOException {
        long first = Seed.of(1);
        int rebuiltClaims = 0;
        for (long seed = first; seed < first + SCHEDULES; seed++) {
            Path files = Files.createDirectory(directory.resolve("schedule"));
            ArchiveSimulation simulation = new ArchiveSimulation(seed, files);
            try (simulation) {
                simulation.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e + simulation.trace + "\n" + simulation.objects, e);
            }
            rebuiltClaims += simulation.rebuiltClaims;
            Folders.delete(files);
        }
        System.out.println(SCHEDULES + " schedules rebuilt " + rebuiltClaims + " claimed moments");
        assertThat(rebuiltClaims).isGreaterThanOrEqualTo(SCHEDULES);
    }
}
