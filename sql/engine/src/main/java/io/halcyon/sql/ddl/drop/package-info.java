/// Executes `DROP` and `TRUNCATE`. A cascade can lead from any kind of object to any other, so the
/// removal of all kinds is in one package. It creates no object. Start with {@link
/// io.halcyon.sql.ddl.drop.DropExecutor}.
@NullMarked
package io.halcyon.sql.ddl.drop;

import org.jspecify.annotations.NullMarked;
