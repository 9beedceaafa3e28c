/// The one-time migration of data whose cluster version this build does not serve (docs/adr/0028).
///
/// This package does not know how replicas are opened or served. Start with {@link
/// io.halcyon.node.migration.Migration}.
@NullMarked
package io.halcyon.node.migration;

import org.jspecify.annotations.NullMarked;
