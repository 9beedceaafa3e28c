package io.halcyon.cli.transfer;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How a file is read for an import.
///
/// @param format null: as its content shows
/// @param delimiter of CSV; null: as its header shows
/// @param headerLine of CSV, counted from 1; 0: the first line that names the key's column
/// @param fromLine records that begin before it are skipped, even malformed ones
/// @param notes is told of whatever in the file is not imported, or may not be meant to be
public record ImportOptions(
    @Nullable FileFormat format,
    KeyColumn keys,
    @Nullable Character delimiter,
    long headerLine,
    long fromLine,
    Consumer<String> notes) {}
