/// Cumulative statistics of statements, tables, indexes and databases, in a router's memory. It
/// knows neither the catalog nor the network. Start with `LocalStatistics`.
@NullMarked
package io.halcyon.sql.monitor;

import org.jspecify.annotations.NullMarked;
