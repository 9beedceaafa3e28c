/// Executes `ALTER TABLE`, and the `RENAME`, `SET SCHEMA`, `OWNER TO` and `COMMENT` statements that
/// all kinds of object share. Only the dispatcher uses it. Start with {@link
/// io.halcyon.sql.ddl.alter.AlterTableExecutor}.
@NullMarked
package io.halcyon.sql.ddl.alter;

import org.jspecify.annotations.NullMarked;
