/// From syntax trees back to SQL.
///
/// What is printed is parsed to the same tree again. Start with `Printer`.
@NullMarked
package io.halcyon.sql.printer;

import org.jspecify.annotations.NullMarked;
