package io.shareddb.server.copies;

import io.shareddb.junit.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The part of {@link CopyMatrix} that differs between families. Scripts are for {@link Database#execute}. */
interface CopyFamily {
    /** Returns a builder that selects the engine. */
    TestCluster.Builder cluster();

    /** Returns the routes that the family has. */
    Set<Route> routes();

    /** Returns the view of whichever node is the leader at each call. */
    Database database(TestCluster cluster);

    /** Returns the script that creates the awkward database. */
    String awkwardScript() throws Exception;

    /** Returns the script that drops and changes objects, which a restore then brings back. */
    String damageScript();

    List<Obstacle> obstacles(Route route);

    /** Runs {@link Route#IMPORT} or {@link Route#UPGRADE} on servers of its own, from {@link Cell#begin} on. */
    void move(Cell cell, Path directory) throws Exception;
}
