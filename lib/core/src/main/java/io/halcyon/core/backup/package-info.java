/// The byte layout of backed-up records, which storage writes, routers read and tools keep in files
/// (docs/adr/0018). Knows nothing of files or of networks. Start reading at {@link
/// io.halcyon.core.backup.RecordWriter}.
@NullMarked
package io.halcyon.core.backup;

import org.jspecify.annotations.NullMarked;
