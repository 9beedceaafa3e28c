/// Arithmetic on `numeric` values with PostgreSQL's scales and errors, shared by functions,
/// aggregates and JSON paths. Knows no vectors or sessions. Start with `NumericArithmetic`.
@NullMarked
package io.halcyon.sql.numeric;

import org.jspecify.annotations.NullMarked;
