/// The settings of transactions. Testkit programs use this class through `RouterConfig`, so it
/// keeps its released name. The code that it configures is in `router.txn`.
@NullMarked
package io.halcyon.router.transact;

import org.jspecify.annotations.NullMarked;
