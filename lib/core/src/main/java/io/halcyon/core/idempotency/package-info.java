/// What a shard stores under a request id, so that a retry gets the first response and a different
/// request under the same id is refused. It knows no storage. Start with {@link
/// io.halcyon.core.idempotency.RequestFingerprint}.
@NullMarked
package io.halcyon.core.idempotency;

import org.jspecify.annotations.NullMarked;
