package io.shareddb.engine.backup;

import java.util.List;

/**
 * The changes that a restore would make now.
 *
 * @param onlyRows whether the restore changes only rows. It then runs as one transaction, for which clients wait. Any
 *     other restore makes the proxy reject client writes.
 * @param obstacles the problems that prevent the restore, as sentences for the user
 * @param warnings the problems that do not prevent it
 */
public record RestorePreview(
        List<TableChange> tables,
        List<String> definitions,
        boolean onlyRows,
        List<String> obstacles,
        List<String> warnings) {}
