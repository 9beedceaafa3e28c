/// Coerces single values to type modifiers and domains outside any statement, by binding and
/// evaluating their casts and checks. Knows no session and no transaction. Start with
/// `TypeModifierCoercion`.
@NullMarked
package io.halcyon.sql.coercion;

import org.jspecify.annotations.NullMarked;
