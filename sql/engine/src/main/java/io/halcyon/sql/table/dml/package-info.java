/// Inserts, updates and deletes rows with all their consequences: foreign keys, triggers, exclusion
/// constraints and moves between partitions, which may modify further rows. It knows no statements
/// or plans. Start with {@link io.halcyon.sql.table.dml.TableModifier} and {@link
/// io.halcyon.sql.table.dml.RowWriter}.
@NullMarked
package io.halcyon.sql.table.dml;

import org.jspecify.annotations.NullMarked;
