/// Sends one operation to one shard's leader and retries it until its deadline. It knows shards,
/// nodes and connections, but treats an operation as opaque apart from whether it writes. Start
/// reading at {@link io.halcyon.router.dispatch.Dispatcher}.
@NullMarked
package io.halcyon.router.dispatch;

import org.jspecify.annotations.NullMarked;
