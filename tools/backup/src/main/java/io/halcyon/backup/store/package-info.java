/// Backup storage: a directory, or a bucket of an S3-compatible store. Files are written
/// atomically, and their content is opaque to this package. Start with {@link
/// io.halcyon.backup.store.Store}.
@NullMarked
package io.halcyon.backup.store;

import org.jspecify.annotations.NullMarked;
