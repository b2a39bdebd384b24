package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Column;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the objects and the rows that a session sees, for a comparison between two servers. Stateless. */
final class Contents {
    private Contents() {}

    /** Returns the row count, a checksum and the shape of each table, and "present" for each other object, by name. */
    static Map<String, String> read(Server server) throws IOException {
        Catalog<IOException> catalog = server.catalog();
        Map<String, String> contents = new TreeMap<>();
        Stream.concat(catalog.routines().stream(), catalog.triggers().stream())
                .filter(program -> !Server.SYSTEM_DATABASES.contains(program.database()))
                .forEach(program -> contents.put(program.kind() + " " + program.quoted(), "present"));
        for (TableName table : catalog.tables()) {
            contents.put(
                    table.quoted(),
                    table.isBaseTable() ? checksum(server, table) + ", " + shape(catalog, table) : "present");
        }
        return contents;
    }

    /** Describes the parts of a definition that all series print alike. */
    private static String shape(Catalog<IOException> catalog, TableName table) throws IOException {
        List<Catalog.Index> indexes = catalog.indexes(table.database(), table.name());
        return Stream.concat(
                        catalog.columns(table.database(), table.name()).stream()
                                .map(column -> column.name() + " " + column.dataType()
                                        + (column.nullable() ? "" : " not null")),
                        indexes.stream()
                                .filter(index -> indexes.stream().noneMatch(other -> covers(other, index)))
                                .map(index -> (index.unique() ? "unique " : "index ") + index.columns())
                                .distinct()
                                .sorted())
                .collect(Collectors.joining(", "));
    }

    /** The source drops a foreign key's implicit index once another covers it, but a dump has made it explicit. */
    private static boolean covers(Catalog.Index wider, Catalog.Index index) {
        return !index.unique()
                && Collections.indexOfSubList(wider.columns(), index.columns()) == 0
                && (wider.unique() || wider.columns().size() > index.columns().size());
    }

    private static String checksum(Server server, TableName table) throws IOException {
        String values = server.catalog().columns(table.database(), table.name()).stream()
                .filter(column -> !column.isGenerated())
                .map(Contents::textOf)
                .collect(Collectors.joining(", "));
        return server.value("SELECT CONCAT(COUNT(*), ' rows with the checksum ', COALESCE(SUM(CAST(CONV("
                + "LEFT(SHA2(CONCAT_WS(',', " + values + "), 256), 15), 16, 10) AS UNSIGNED)), 0)) FROM "
                + table.quoted());
    }

    /** Returns an expression that is short, and that keeps NULL and the boundaries between columns distinct. */
    private static String textOf(Column column) {
        String name = Quoting.identifier(column.name());
        // A dump carries only the text of a JSON value.
        String bytes = "CAST(" + (column.dataType().equals("json") ? "CAST(CONCAT(" + name + ") AS JSON)" : name)
                + " AS BINARY)";
        boolean large = column.dataType().matches(".*(text|blob|json|geom|string|polygon).*");
        return "COALESCE(" + (large ? "SHA2(" + bytes + ", 256)" : "HEX(" + bytes + ")") + ", 'NULL')";
    }

    /** Describes each object that differs. */
    static List<String> differences(Map<String, String> source, Map<String, String> target) {
        return Stream.concat(source.keySet().stream(), target.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(source.get(name), target.get(name)))
                .map(name -> name + " (source: " + source.getOrDefault(name, "absent") + "; cluster: "
                        + target.getOrDefault(name, "absent") + ")")
                .toList();
    }
}
