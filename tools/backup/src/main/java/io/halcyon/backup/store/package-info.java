/// Where backups are kept: a directory, or a bucket of an S3-compatible store. A file is there
/// whole or not at all. Knows nothing of what is in the files. Start with {@link
/// io.halcyon.backup.store.Store}.
@NullMarked
package io.halcyon.backup.store;

import org.jspecify.annotations.NullMarked;
