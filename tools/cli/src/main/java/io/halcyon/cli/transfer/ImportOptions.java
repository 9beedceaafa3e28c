package io.halcyon.cli.transfer;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The options for reading an import file.
///
/// @param format null to detect the format from the content
/// @param delimiter the CSV delimiter; null to detect it from the header
/// @param headerLine the CSV header line, counted from 1; 0 for the first line that names the key
///   column
/// @param fromLine records that begin before this line are skipped, even malformed ones
/// @param notes receives notes on content that is skipped, or that may be imported unintentionally
public record ImportOptions(
    @Nullable FileFormat format,
    KeyColumn keys,
    @Nullable Character delimiter,
    long headerLine,
    long fromLine,
    Consumer<String> notes) {}
