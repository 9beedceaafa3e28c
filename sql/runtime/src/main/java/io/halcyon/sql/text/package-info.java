/// Converts values to and from text, exactly as PostgreSQL 15's input and output functions do. Each
/// family of types has one class. Start with `TextFormats`.
@NullMarked
package io.halcyon.sql.text;

import org.jspecify.annotations.NullMarked;
