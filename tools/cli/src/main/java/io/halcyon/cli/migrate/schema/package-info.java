/// The statements that create the source's database, roles and schema in Halcyon, and the detection
/// of later changes. Start at `SchemaPlan`.
@NullMarked
package io.halcyon.cli.migrate.schema;

import org.jspecify.annotations.NullMarked;
