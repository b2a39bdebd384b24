/** The entry points of the MariaDB and MySQL family, which assemble the parts from the subpackages. */
@NullMarked
package io.shareddb.engine.mysql;

import org.jspecify.annotations.NullMarked;
