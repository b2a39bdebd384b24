/** The audit log: a tamper-evident record of changes made through the management API. */
@NullMarked
package io.shareddb.api.admin.audit;

import org.jspecify.annotations.NullMarked;
