/// The format of backup records, which storage writes, routers read and tools store in files
/// (docs/adr/0018). This package does no file or network I/O. Start reading at {@link
/// io.halcyon.core.backup.RecordWriter}.
@NullMarked
package io.halcyon.core.backup;

import org.jspecify.annotations.NullMarked;
