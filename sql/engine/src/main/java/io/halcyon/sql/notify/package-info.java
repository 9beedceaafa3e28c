/// `LISTEN` and `NOTIFY`: what a session's transaction notifies is stored by it, and what commits
/// anywhere comes back through a {@link io.halcyon.sql.notify.NotificationFeed}, which the router
/// has. Knows no network and no protocol. Start reading at {@link
/// io.halcyon.sql.notify.SessionNotifications}; why it is so:
/// docs/internals/read-write-path.md#notifications.
@NullMarked
package io.halcyon.sql.notify;

import org.jspecify.annotations.NullMarked;
