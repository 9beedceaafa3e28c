/// The timestamp cache, which records reads so that later writes get higher timestamps.
///
/// Start with {@link io.halcyon.txn.cache.TimestampCache}.
@NullMarked
package io.halcyon.txn.cache;

import org.jspecify.annotations.NullMarked;
