/**
 * The differences between MariaDB and MySQL, as interfaces. The subpackages implement them. Start at
 * {@link io.shareddb.engine.mysql.flavor.MySqlFlavor}.
 */
@NullMarked
package io.shareddb.engine.mysql.flavor;

import org.jspecify.annotations.NullMarked;
