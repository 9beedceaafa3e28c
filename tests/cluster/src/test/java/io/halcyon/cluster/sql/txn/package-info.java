/// SQL transactions and their locks, also under leader changes.
@NullMarked
package io.halcyon.cluster.sql.txn;

import org.jspecify.annotations.NullMarked;
