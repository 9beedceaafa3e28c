/// The passes over existing rows that schema changes need: building indexes, rewriting tables and
/// validating constraints. The caller schedules them and edits the catalog. Start with {@link
/// io.halcyon.sql.table.backfill.BackfillPlan}.
@NullMarked
package io.halcyon.sql.table.backfill;

import org.jspecify.annotations.NullMarked;
