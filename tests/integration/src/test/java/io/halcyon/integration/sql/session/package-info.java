/// Sessions across routers: settings, notifications, statistics, cancellation and shutdown.
@NullMarked
package io.halcyon.integration.sql.session;

import org.jspecify.annotations.NullMarked;
