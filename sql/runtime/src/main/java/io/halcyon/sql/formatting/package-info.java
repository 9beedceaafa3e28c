/// The templates of `to_char`, `to_date`, `to_timestamp` and `to_number` (PostgreSQL manual, 9.8),
/// in the locale `C`. The package depends on values and the calendar, but not on expressions.
///
/// Start with `DateTimeTemplate` and `NumberTemplate`; each has a writer and a reader.
@NullMarked
package io.halcyon.sql.formatting;

import org.jspecify.annotations.NullMarked;
