/// What a role may do, as the catalog says. Changes nothing; package `role` runs the statements.
/// Start with `Authority`.
@NullMarked
package io.halcyon.sql.privilege;

import org.jspecify.annotations.NullMarked;
