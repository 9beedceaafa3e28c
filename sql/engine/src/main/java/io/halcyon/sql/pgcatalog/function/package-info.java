/// Evaluates the functions that inspect the catalog, such as `pg_describe_object` and
/// `has_table_privilege`. No system table uses it. Start with {@link
/// io.halcyon.sql.pgcatalog.function.CatalogFunctionEvaluator}.
@NullMarked
package io.halcyon.sql.pgcatalog.function;

import org.jspecify.annotations.NullMarked;
