/// Values of SQL's types, and vectors of them.
///
/// A value is immutable and has one Java representation for each type (`SqlType.physicalType`). A
/// vector holds many values, in a primitive array where the physical type allows. NULL is Java's
/// null in single values and a bit in vectors. The package does not depend on expressions. Start
/// with `Vector`.
@NullMarked
package io.halcyon.sql.value;

import org.jspecify.annotations.NullMarked;
