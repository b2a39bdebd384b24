/** Changes of leadership and membership, and their previews. */
@NullMarked
package io.shareddb.api.admin.cluster;

import org.jspecify.annotations.NullMarked;
