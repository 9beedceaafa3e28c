/// Statistics computed from samples, and the selectivities that follow from them. Access paths and
/// join orders depend on them; no result does. Start with `Sample` and `Selectivity`.
@NullMarked
package io.halcyon.sql.statistics;

import org.jspecify.annotations.NullMarked;
