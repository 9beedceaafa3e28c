/// Bulk data as SST files: builds them, stages them next to the store, and links them into it
/// (docs/internals/ingestion.md).
///
/// Must not know how files reach other replicas. Start reading at {@link
/// io.halcyon.raftstorage.engine.ingest.StagedFiles}.
@NullMarked
package io.halcyon.raftstorage.engine.ingest;

import org.jspecify.annotations.NullMarked;
