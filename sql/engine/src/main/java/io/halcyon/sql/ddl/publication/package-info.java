/// Defines publications and replica identities. What they publish is derived in {@link
/// io.halcyon.sql.catalog.Publications}. Start with {@link
/// io.halcyon.sql.ddl.publication.PublicationDdlExecutor}.
@NullMarked
package io.halcyon.sql.ddl.publication;

import org.jspecify.annotations.NullMarked;
