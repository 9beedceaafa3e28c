/// The job of a subscription: copies its tables, and then applies the source's transactions
/// (docs/internals/subscriptions.md). Reaches the source only through `sql.subscription.Source`.
/// Start with `SubscriptionWorker`.
@NullMarked
package io.halcyon.sql.engine.apply;

import org.jspecify.annotations.NullMarked;
