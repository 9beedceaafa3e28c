/// Executes DDL: the effects of `CREATE`, `ALTER`, `DROP` and similar statements on the catalog and
/// on rows. Start with {@link io.halcyon.sql.schema.Schema}.
@NullMarked
package io.halcyon.sql.schema;

import org.jspecify.annotations.NullMarked;
