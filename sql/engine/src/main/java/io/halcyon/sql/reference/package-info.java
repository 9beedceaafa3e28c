/// Finds what the catalog's stored SQL refers to, by binding it. It knows no statement and no
/// storage. Start at {@link io.halcyon.sql.reference.TextBinder}.
@NullMarked
package io.halcyon.sql.reference;

import org.jspecify.annotations.NullMarked;
