package io.shareddb.server.copies;

import java.util.Set;

/**
 * An object that some routes refuse, and that all other routes copy exactly.
 *
 * @param name the text by which a refusal names the object
 * @param advice the text by which a refusal gives the remedy
 * @param create the script that creates the object
 * @param remedy the script that follows the advice; each cell runs it once, at the latest after the copy
 * @param drop the script that removes the object after the remedy
 */
record Obstacle(String name, String advice, Set<Route> refusedBy, String create, String remedy, String drop) {}
