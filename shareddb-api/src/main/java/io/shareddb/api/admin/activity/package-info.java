/** What the database does now and did lately: sessions, statements. */
@NullMarked
package io.shareddb.api.admin.activity;

import org.jspecify.annotations.NullMarked;
