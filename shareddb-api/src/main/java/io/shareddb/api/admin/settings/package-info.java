/** Node settings and client access rules, and cluster-wide changes to them at runtime. */
@NullMarked
package io.shareddb.api.admin.settings;

import org.jspecify.annotations.NullMarked;
