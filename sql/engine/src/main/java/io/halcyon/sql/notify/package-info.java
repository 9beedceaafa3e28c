/// `LISTEN` and `NOTIFY`. A transaction stores its own notifications, and the router's {@link
/// io.halcyon.sql.notify.NotificationFeed} delivers those committed anywhere in the cluster. Knows
/// no network and no protocol. Start with {@link io.halcyon.sql.notify.SessionNotifications}; the
/// design is in docs/internals/read-write-path.md#notifications.
@NullMarked
package io.halcyon.sql.notify;

import org.jspecify.annotations.NullMarked;
