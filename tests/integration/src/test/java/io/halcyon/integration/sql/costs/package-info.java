/// The round trips, log entries and rows that statements cost. Start with `Costs`.
@NullMarked
package io.halcyon.integration.sql.costs;

import org.jspecify.annotations.NullMarked;
