package io.shareddb.engine.mysql.restore;

import java.util.List;

/**
 * What a restore would change now.
 *
 * @param onlyRows it is one transaction, for which clients wait; otherwise their writes are refused meanwhile
 */
public record RestorePreview(
        List<TableChange> tables, List<String> definitions, boolean onlyRows, RestoreChecks checks) {}
