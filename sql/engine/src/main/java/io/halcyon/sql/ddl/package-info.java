/// Executes DDL: the effects of `CREATE`, `ALTER`, `DROP` and similar statements on the catalog and
/// on rows. This package only dispatches. Each subpackage uses only those before it in the order
/// `expression`, `edit`, `storage`, `index`, `dependency`, `routine`, `type`, `database`, `drop`,
/// `relation`, `alter`. Start with {@link io.halcyon.sql.ddl.DdlExecutor}.
@NullMarked
package io.halcyon.sql.ddl;

import org.jspecify.annotations.NullMarked;
