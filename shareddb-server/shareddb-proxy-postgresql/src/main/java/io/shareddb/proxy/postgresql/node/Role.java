package io.shareddb.proxy.postgresql.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The facts about a role that a login needs. Immutable.
 *
 * @param password the {@code rolpassword}; empty if the role does not exist, or has no valid password
 * @param identity the value of {@link #IDENTITY} for the role and the login's database
 * @param defaults those default settings of the role that the proxy itself reads
 */
public record Role(String password, boolean canLogIn, String identity, Map<String, String> defaults) {

    /** A role that no password matches. */
    public static final Role NONE = new Role("", false, "", Map.of());

    /**
     * An expression on the role {@code r} and the database {@code d}. It changes when another object takes the name of
     * either, or when their default settings change. It does not depend on the search path.
     */
    public static final String IDENTITY = """
            pg_catalog.concat_ws(' ', r.oid, d.oid, (SELECT pg_catalog.encode(pg_catalog.sha256(pg_catalog.convert_to(
                    pg_catalog.array_agg(setconfig::pg_catalog.text ORDER BY setrole, setdatabase)::pg_catalog.text,
                    'UTF8')), 'hex')
                FROM pg_catalog.pg_db_role_setting
                WHERE setrole OPERATOR(pg_catalog.=) ANY (ARRAY[0, r.oid]::pg_catalog.oid[])
                    AND setdatabase OPERATOR(pg_catalog.=) ANY (ARRAY[0, d.oid]::pg_catalog.oid[])))""";

    /** A query for the {@link #IDENTITY} of its own session. */
    public static final String CURRENT_IDENTITY = "SELECT " + IDENTITY + """
             FROM pg_catalog.pg_roles r, pg_catalog.pg_database d
            WHERE rolname OPERATOR(pg_catalog.=) session_user
                AND datname OPERATOR(pg_catalog.=) pg_catalog.current_database()""";

    /** Returns the fields as parameters of a peer's connection, with one character per byte. */
    public Map<String, String> toParameters() {
        Map<String, String> parameters = new HashMap<>(defaults);
        parameters.putAll(Map.of("password", password, "login", String.valueOf(canLogIn), "identity", identity));
        parameters.replaceAll((name, value) -> new String(value.getBytes(UTF_8), ISO_8859_1));
        return parameters;
    }

    /** Reads the result of {@link #toParameters}. */
    static Role of(Map<String, String> parameters) {
        Map<String, String> rest = new HashMap<>(parameters);
        rest.replaceAll((name, value) -> new String(value.getBytes(ISO_8859_1), UTF_8));
        return new Role(
                Objects.requireNonNullElse(rest.remove("password"), ""),
                "true".equals(rest.remove("login")),
                Objects.requireNonNullElse(rest.remove("identity"), ""),
                rest);
    }
}
