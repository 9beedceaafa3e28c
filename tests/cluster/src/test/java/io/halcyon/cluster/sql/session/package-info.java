/// Sessions across routers: settings, notifications, statistics, cancellation and shutdown.
@NullMarked
package io.halcyon.cluster.sql.session;

import org.jspecify.annotations.NullMarked;
