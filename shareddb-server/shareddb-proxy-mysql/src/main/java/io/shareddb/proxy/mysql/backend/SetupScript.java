package io.shareddb.proxy.mysql.backend;

import java.util.Optional;

/**
 * The commands that every session needs on a backend to this node's engine. The pool runs them ahead of time.
 *
 * @param defaultsQuery reads the values that the engine gives a new session
 * @param tracking enables the session tracking
 * @param accessMode makes a reader read-only, which changes the values of the query; empty for a writer
 */
public record SetupScript(String defaultsQuery, String tracking, Optional<String> accessMode) {}
