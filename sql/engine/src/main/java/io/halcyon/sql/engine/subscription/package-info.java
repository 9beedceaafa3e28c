/// The part of DDL on subscriptions that reaches their sources and starts their jobs. Knows no
/// client session. Start with `SubscriptionSetup`.
@NullMarked
package io.halcyon.sql.engine.subscription;

import org.jspecify.annotations.NullMarked;
