/// The router's part of backup and restore: it exports pages of the shards' data at a timestamp,
/// and writes records back. The backup client holds all state; the router keeps none between calls
/// and knows nothing of files. Start reading at {@link io.halcyon.router.backup.Exporter}.
@NullMarked
package io.halcyon.router.backup;

import org.jspecify.annotations.NullMarked;
