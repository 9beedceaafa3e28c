/// Tables on the key-value store: the layout of one version of a table, and the rules for single
/// rows that readers and writers share. Package `encoding` defines the byte formats. The
/// subpackages build on each other in the order `scan`, `write`, `dml`, `backfill`; this package
/// knows none of them. Start with {@link io.halcyon.sql.table.TableLayout}.
@NullMarked
package io.halcyon.sql.table;

import org.jspecify.annotations.NullMarked;
