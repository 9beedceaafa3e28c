/// The router process. It is stateless and routes each operation to the leader of the shard that
/// owns its key. Start reading at {@link io.halcyon.router.Router}, which starts the components and
/// serves them on its ports.
///
/// The path of a put: `router.rpc.PipelineHandler` or `router.rpc.KvService` →
/// `router.kv.KvRequestHandler` → `router.shardmap.ShardMap` → `router.dispatch.Dispatcher` → the
/// node.
@NullMarked
package io.halcyon.router;

import org.jspecify.annotations.NullMarked;
