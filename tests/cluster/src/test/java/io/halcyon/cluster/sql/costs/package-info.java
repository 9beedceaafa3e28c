/// The round trips, log entries and rows that statements cost.
@NullMarked
package io.halcyon.cluster.sql.costs;

import org.jspecify.annotations.NullMarked;
