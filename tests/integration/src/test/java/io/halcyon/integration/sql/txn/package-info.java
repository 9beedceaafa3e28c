/// Long and large SQL transactions, and their locks under leader changes and token moves.
@NullMarked
package io.halcyon.integration.sql.txn;

import org.jspecify.annotations.NullMarked;
