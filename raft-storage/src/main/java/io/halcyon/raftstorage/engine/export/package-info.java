/// Exports a range in key order for backups: its state at a timestamp, or its versions between two.
///
/// Must not know the format of a backup. Start reading at {@link
/// io.halcyon.raftstorage.engine.export.ExportScanner}.
@NullMarked
package io.halcyon.raftstorage.engine.export;

import org.jspecify.annotations.NullMarked;
