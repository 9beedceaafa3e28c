/// PL/pgSQL, of `DO` and of functions, as far as it is run here: read by {@link
/// io.halcyon.sql.procedural.BlockReader}, run by the session. It knows no transaction.
@NullMarked
package io.halcyon.sql.procedural;

import org.jspecify.annotations.NullMarked;
