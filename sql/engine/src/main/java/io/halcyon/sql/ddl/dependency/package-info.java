/// Finds the views, policies and expressions that depend on a changed object, and keeps their
/// meaning. Package `ddl.drop` decides about cascades. Start with {@link
/// io.halcyon.sql.ddl.dependency.DependencyValidator}.
@NullMarked
package io.halcyon.sql.ddl.dependency;

import org.jspecify.annotations.NullMarked;
