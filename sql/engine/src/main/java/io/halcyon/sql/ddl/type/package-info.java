/// Defines enums, domains, composite types and collations. Package `ddl.drop` removes them. Start
/// with {@link io.halcyon.sql.ddl.type.TypeEditor}.
@NullMarked
package io.halcyon.sql.ddl.type;

import org.jspecify.annotations.NullMarked;
