/// SQL statements and transactions as clients see them.
@NullMarked
package io.halcyon.cluster.sql;

import org.jspecify.annotations.NullMarked;
