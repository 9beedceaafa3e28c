/// Text forms of the types that need no session: numbers, strings, bits, JSON, network addresses
/// and the calendar. Package `text` chooses among them by type. Start with `NumericText`.
@NullMarked
package io.halcyon.sql.text.scalar;

import org.jspecify.annotations.NullMarked;
