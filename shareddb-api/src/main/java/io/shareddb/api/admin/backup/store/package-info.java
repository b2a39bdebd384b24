/**
 * Where backups lie: in a node's directory, on other nodes, in an S3 bucket. A backup is a file and a manifest. The
 * manifest is written last and deleted first, so what is listed is whole. Start at {@link BackupCatalog}.
 */
@NullMarked
package io.shareddb.api.admin.backup.store;

import org.jspecify.annotations.NullMarked;
