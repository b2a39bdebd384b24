package io.shareddb.server.copies;

import java.util.Map;

/** A server that holds the awkward database: a cluster's leader or a plain engine. */
interface Database {
    /** Executes a script in the family's language, as a client. */
    void execute(String script) throws Exception;

    /** Reads the raw values and the catalog from the engine, without any code of the product. */
    Map<String, String> read() throws Exception;
}
