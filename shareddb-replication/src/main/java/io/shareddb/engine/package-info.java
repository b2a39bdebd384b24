/** What the rest of the code may know of a database engine. Start at {@link MySqlFlavor}. */
@NullMarked
package io.shareddb.engine;

import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import org.jspecify.annotations.NullMarked;
