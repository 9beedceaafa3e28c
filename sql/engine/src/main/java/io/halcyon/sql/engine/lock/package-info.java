/// Locks that are stored in the cluster and are not row locks: advisory locks, and the metadata
/// locks that keep DDL off tables in use. Knows no SQL transaction. Start with `MetadataLocks` and
/// `AdvisoryLocks`.
@NullMarked
package io.halcyon.sql.engine.lock;

import org.jspecify.annotations.NullMarked;
