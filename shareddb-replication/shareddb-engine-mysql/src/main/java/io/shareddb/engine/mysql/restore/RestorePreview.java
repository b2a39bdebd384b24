package io.shareddb.engine.mysql.restore;

import java.util.List;

/**
 * The changes that a restore would make now.
 *
 * @param onlyRows whether the restore is a single transaction, for which clients wait; otherwise their writes are
 *     rejected during the restore
 */
public record RestorePreview(
        List<TableChange> tables, List<String> definitions, boolean onlyRows, RestoreChecks checks) {}
