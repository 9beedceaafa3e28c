/// Executes the access paths that the planner has chosen: key ranges, pushdown to the shards,
/// decoding and row locks. It neither costs indexes nor writes rows. Start with {@link
/// io.halcyon.sql.table.scan.TableReader}.
@NullMarked
package io.halcyon.sql.table.scan;

import org.jspecify.annotations.NullMarked;
