/** Who changed what through the management API, in a log that shows if somebody tampers with it. */
@NullMarked
package io.shareddb.api.admin.audit;

import org.jspecify.annotations.NullMarked;
