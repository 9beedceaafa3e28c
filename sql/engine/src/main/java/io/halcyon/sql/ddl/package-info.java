/// Executes DDL: the effects of `CREATE`, `ALTER`, `DROP` and similar statements on the catalog and
/// on rows. Start with {@link io.halcyon.sql.ddl.DdlExecutor}.
@NullMarked
package io.halcyon.sql.ddl;

import org.jspecify.annotations.NullMarked;
