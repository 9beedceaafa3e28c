/// Prints syntax trees as SQL.
///
/// The output parses back to the same tree. Start with `Printer`.
@NullMarked
package io.halcyon.sql.printer;

import org.jspecify.annotations.NullMarked;
