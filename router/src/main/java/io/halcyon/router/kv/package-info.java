/// The logic of the key-value API: validation, admission, and splitting and merging of calls over
/// several keys or shards. No gRPC; everything here works on stored keys. Start reading at {@link
/// io.halcyon.router.kv.KvRequestHandler}.
@NullMarked
package io.halcyon.router.kv;

import org.jspecify.annotations.NullMarked;
