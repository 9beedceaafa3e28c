/// PostgreSQL 15's types: OIDs, categories, names, modifiers and lookup by name. It does not depend
/// on values. Start with `SqlType` and `Types`.
@NullMarked
package io.halcyon.sql.type;

import org.jspecify.annotations.NullMarked;
