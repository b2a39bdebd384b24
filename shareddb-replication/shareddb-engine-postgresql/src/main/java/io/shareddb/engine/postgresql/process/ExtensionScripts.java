package io.shareddb.engine.postgresql.process;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The additions to the scripts of listed extensions. Stateless.
 *
 * <p>The objects of a trusted extension belong to the superuser that runs its script, so its creator may be unable to
 * use them. No general grant is safe: a role that can write to the table of pg_cron, for example, can run code as a
 * superuser. Only reviewed extensions therefore get grants, and the creation of another one warns if it is incomplete.
 */
final class ExtensionScripts {
    private static final Pattern DEFAULT_VERSION = Pattern.compile("(?m)^\\s*default_version[\\s=]+'?([^'\\s#]+)");

    /** The grants, by a pattern of the script's name. The reference of PostgreSQL lists them for users. */
    private static final Map<String, String> GRANTS = Map.of(
            "pg_stat_statements--(1.6--1.7|1.10--1.11).sql",
            "GRANT EXECUTE ON FUNCTION pg_stat_statements_reset TO pg_monitor;",
            "postgis--[0-9.]+.sql", // A dump loads rows into this table.
            "GRANT INSERT, UPDATE, DELETE ON spatial_ref_sys TO @extowner@;",
            "pg_partman--4[0-9.]+.sql",
            """
            GRANT SELECT, INSERT, UPDATE, DELETE ON part_config, part_config_sub, custom_time_partitions
                TO @extowner@ WITH GRANT OPTION;
            GRANT SELECT ON table_privs TO @extowner@ WITH GRANT OPTION;""");

    /**
     * Warns about an object that neither the creator nor {@code pg_monitor}, which an administrator has, may use. The
     * script's own search path contains a schema of the creator, and the server restores the path after the script.
     */
    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String CHECK = """
            SET LOCAL search_path = pg_catalog, pg_temp;
            DO $check$
            DECLARE
                listed CONSTANT name := '%s';
                denied text;
            BEGIN
                SELECT pg_describe_object(classid, objid, 0) INTO denied
                FROM pg_extension e JOIN pg_roles creator ON creator.oid = extowner
                    JOIN pg_depend ON refclassid = e.tableoid AND refobjid = e.oid AND deptype = 'e'
                WHERE extname = listed AND NOT rolsuper AND NOT EXISTS (
                    SELECT FROM unnest(ARRAY[rolname, 'pg_monitor']) caller WHERE CASE classid::regclass::text
                        WHEN 'pg_namespace' THEN has_schema_privilege(caller, objid, 'USAGE')
                        WHEN 'pg_proc' THEN has_function_privilege(caller, objid, 'EXECUTE')
                        WHEN 'pg_class' THEN has_table_privilege(caller, objid,
                            CASE WHEN objid = ANY (extconfig) THEN 'INSERT, UPDATE' ELSE 'SELECT' END)
                        WHEN 'pg_foreign_data_wrapper' THEN has_foreign_data_wrapper_privilege(caller, objid, 'USAGE')
                        WHEN 'pg_language' THEN (SELECT lanpltrusted FROM pg_language WHERE oid = objid)
                        ELSE true END)
                ORDER BY objid LIMIT 1;
                IF FOUND THEN
                    RAISE WARNING 'the extension %% needs SUPERUSER_ACCESS, because only a superuser can use its %%',
                        listed, denied
                        USING HINT = 'Set SUPERUSER_ACCESS=true on every node. A superuser can also grant privileges.';
                END IF;
            END $check$;""";

    private ExtensionScripts() {}

    /**
     * Returns the statements to append to each script of one extension.
     *
     * @param control the text of the extension's control file
     * @param files all files in the installation's directory of extensions
     */
    static SortedMap<Path, String> additions(String extension, String control, Collection<Path> files) {
        SortedMap<Path, String> additions = new TreeMap<>();
        List<Path> scripts = matching(files, Pattern.quote(extension) + "--.*");
        GRANTS.forEach((pattern, grant) -> matching(scripts, pattern).forEach(script -> additions.put(script, grant)));
        String check = CHECK.formatted(extension.replace("'", "''"));
        for (Path script : lastScripts(extension, control, scripts)) {
            additions.merge(script, check, (grant, last) -> grant + "\n" + last);
        }
        return additions;
    }

    /** Returns the scripts with which the creation of the default version can end: its own, or else an update. */
    private static List<Path> lastScripts(String extension, String control, List<Path> scripts) {
        Matcher version = DEFAULT_VERSION.matcher(control);
        if (!version.find()) {
            return List.of();
        }
        String end = Pattern.quote("--" + version.group(1) + ".sql");
        List<Path> direct = matching(scripts, Pattern.quote(extension) + end);
        return direct.isEmpty() ? matching(scripts, ".*" + end) : direct;
    }

    private static List<Path> matching(Collection<Path> files, String pattern) {
        return files.stream()
                .filter(file -> file.getFileName().toString().matches(pattern))
                .toList();
    }
}
