/// Keeps the meaning of stored SQL when the objects that it uses get other names, overloads or
/// fields. It compares two catalog versions, and knows no statement. Start at {@link
/// io.halcyon.sql.ddl.rename.DependentRewriter}.
@NullMarked
package io.halcyon.sql.ddl.rename;

import org.jspecify.annotations.NullMarked;
