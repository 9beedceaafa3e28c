/// Changes the definitions of subscriptions in the catalog. Knows neither their sources nor their
/// jobs. Start with `SubscriptionDdlExecutor`.
@NullMarked
package io.halcyon.sql.ddl.subscription;

import org.jspecify.annotations.NullMarked;
