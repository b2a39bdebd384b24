package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Column;
import io.shareddb.engine.mysql.catalog.DefinitionTexts;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.copy.CopyChecks;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the objects and the rows that a session sees, for a comparison between two servers. Stateless. */
final class Contents {
    private Contents() {}

    /** Describes each object by its label, and with {@code withRows} the rows of every table. */
    static Map<String, String> read(Server server, boolean withRows) throws IOException {
        Catalog<IOException> catalog = server.catalog();
        Map<String, String> contents = DefinitionTexts.portable(server, Server.SYSTEM_DATABASES);
        for (TableName table :
                catalog.tables().stream().filter(TableName::isBaseTable).toList()) {
            contents.put("indexes of " + table.quoted(), describe(catalog.indexes(table.database(), table.name())));
            if (withRows) {
                contents.put("rows of " + table.quoted(), server.scan(table, () -> checksum(server, table)));
            }
        }
        return contents;
    }

    private static String describe(List<Catalog.Index> indexes) {
        return indexes.stream()
                .filter(index -> indexes.stream().noneMatch(other -> covers(other, index)))
                .map(index -> (index.unique() ? "unique " : "index ") + index.columns())
                .distinct()
                .sorted()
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
                .filter(column -> !column.isGenerated() || column.extra().contains("STORED"))
                .filter(column -> !column.isGenerated() || !column.comment().contains(CopyChecks.RECOMPUTE))
                .map(Contents::textOf)
                .collect(Collectors.joining(", "));
        return server.value("SELECT CONCAT(COUNT(*), ' rows with the checksum ', COALESCE(SUM(CAST(CONV("
                + "LEFT(SHA2(CONCAT_WS(',', " + (values.isEmpty() ? "0" : values)
                + "), 256), 15), 16, 10) AS UNSIGNED)), 0)) FROM "
                + table.quoted());
    }

    /** Returns an expression that is short, and that keeps NULL and the boundaries between columns distinct. */
    private static String textOf(Column column) {
        Columns raw = new Columns.Builder()
                .add(Quoting.identifier(column.name()), column.dataType())
                .build();
        Columns compared = column.comment().contains(CopyChecks.JSON_AS_TEXT) ? raw.withJsonAsLoaded() : raw;
        String bytes = "CAST(" + compared.selectExpressions().get(0) + " AS BINARY)";
        boolean large = column.dataType().matches(".*(text|blob|json|geom|string|polygon).*");
        return "COALESCE(" + (large ? "SHA2(" + bytes + ", 256)" : "HEX(" + bytes + ")") + ", 'NULL')";
    }

    /** Describes each object that differs. */
    static List<String> differences(Map<String, String> source, Map<String, String> target) {
        return Stream.concat(source.keySet().stream(), target.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(source.get(name), target.get(name)))
                .map(name -> "the data differs: " + name + " (source: " + source.getOrDefault(name, "absent")
                        + "; cluster: " + target.getOrDefault(name, "absent")
                        + "); recreate the object on the source, or start over")
                .toList();
    }
}
