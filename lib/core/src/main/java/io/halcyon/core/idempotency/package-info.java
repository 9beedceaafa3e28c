/// The deduplication data that a shard stores under a request ID. A retry gets the original
/// response, and a different request with the same ID is rejected. The package does not depend on
/// storage. Start with {@link io.halcyon.core.idempotency.RequestFingerprint}.
@NullMarked
package io.halcyon.core.idempotency;

import org.jspecify.annotations.NullMarked;
