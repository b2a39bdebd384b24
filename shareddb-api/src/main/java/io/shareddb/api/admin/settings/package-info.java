/** How the nodes are set up, who may connect to them, and changing that for all of them while they run. */
@NullMarked
package io.shareddb.api.admin.settings;

import org.jspecify.annotations.NullMarked;
