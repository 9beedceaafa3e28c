/// What every DDL statement needs: its edit of the transaction's catalog, name resolution, and the
/// common rules for names and columns. It knows no executor of a statement. Start with {@link
/// io.halcyon.sql.ddl.edit.CatalogEditor}.
@NullMarked
package io.halcyon.sql.ddl.edit;

import org.jspecify.annotations.NullMarked;
