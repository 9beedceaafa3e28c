/// SQL errors in PostgreSQL's format. Start with `SqlError`.
@NullMarked
package io.halcyon.sql.error;

import org.jspecify.annotations.NullMarked;
