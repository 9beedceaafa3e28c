/// SQL statements and transactions as clients see them. Start with `SqlIT`.
@NullMarked
package io.halcyon.integration.sql;

import org.jspecify.annotations.NullMarked;
