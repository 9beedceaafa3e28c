/// Delivers `NOTIFY` notifications to this router's sessions. One watch on the notification rows
/// runs while any session listens. It knows neither clients nor wire protocols. Start reading at
/// {@link io.halcyon.router.notify.ClusterNotifications}.
@NullMarked
package io.halcyon.router.notify;

import org.jspecify.annotations.NullMarked;
