/// Change feeds. They turn the shards' changes into row and key-value events with old and new
/// values. Each message carries a position from which any router can resume. No gRPC. Start reading
/// at {@link io.halcyon.router.feed.Feed}.
@NullMarked
package io.halcyon.router.feed;

import org.jspecify.annotations.NullMarked;
