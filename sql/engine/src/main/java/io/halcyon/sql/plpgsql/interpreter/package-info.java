/// Runs the bodies of `DO` blocks, procedures and functions, in PL/pgSQL or SQL. Knows the session
/// only as a `RoutineHost`. Start with `FunctionRunner` and `PlpgsqlInterpreter`.
@NullMarked
package io.halcyon.sql.plpgsql.interpreter;

import org.jspecify.annotations.NullMarked;
