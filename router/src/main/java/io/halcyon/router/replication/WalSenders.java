package io.halcyon.router.replication;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.SessionInfo;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.Timeouts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Runs the streams of this router, and checks who may use the replication protocol. Thread-safe.
public final class WalSenders implements AutoCloseable {
  /// What a stream uses.
  public record Services(
      Slots slots, DistributedSqlEngine engine, Timeouts timeouts, PhysicalClock clock) {}

  private final Services services;
  private final Supplier<String> clusterId;
  private final Set<WalSender> running = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public WalSenders(Services services, Supplier<String> clusterId) {
    this.services = services;
    this.clusterId = clusterId;
  }

  public Slots slots() {
    return services.slots();
  }

  /// Returns the cluster's id in the form of PostgreSQL's system identifier.
  public String systemId() {
    byte[] hash = EntryDigest.sha256().digest(clusterId.get().getBytes(StandardCharsets.UTF_8));
    return Long.toString(ByteBuffer.wrap(hash).getLong() >>> 1);
  }

  /// Checks a session's user against the current catalog. Blocks.
  ///
  /// @throws SqlError 42501 unless it is a superuser or has `REPLICATION`
  public void requireReplication(Identity identity) {
    try {
      boolean allowed = mayReplicate(identity, services.engine().catalog());
      identity.auditHook().onAccess("REPLICATION", "database " + identity.database(), allowed);
      if (!allowed) {
        throw denied();
      }
    } catch (HalcyonException e) {
      throw SqlFailureTranslator.toSqlError(e);
    }
  }

  static boolean mayReplicate(Identity identity, CatalogSnapshot catalog) {
    PrivilegeChecker user = identity.loginPrivileges(catalog);
    RoleDescriptor role = user.role();
    return user.isSuperuser() || (role != null && role.is(RoleDescriptor.Attribute.REPLICATION));
  }

  static SqlError denied() {
    return new SqlError(
        SqlState.INSUFFICIENT_PRIVILEGE,
        "must be superuser or replication role to start walsender");
  }

  /// Streams a slot's changes on the calling thread, until the client ends the stream.
  ///
  /// @throws SqlError if the stream cannot start or continue
  public void stream(ReplicationCommand.Start start, OpenSession open, ReplicationClient client) {
    SessionInfo info = open.info();
    ReplicationSlots.Reader reader =
        new ReplicationSlots.Reader(
            info.getProcessId(),
            info.getUser(),
            info.getApplication(),
            info.getClientHost(),
            info.getOpenedMillis(),
            null);
    HeldSlot slot = slots().acquire(start.slot(), reader);
    WalSender sender = new WalSender(services, start, slot, reader, open.session(), client);
    running.add(sender);
    try {
      if (closed) {
        throw shutdown();
      }
      var _ =
          OpenSession.awaitCancellable(
              () -> {
                sender.run();
                return true;
              },
              () -> sender.fail(SqlError.cancelled()));
    } catch (HalcyonException e) {
      throw Slots.readFailure(start.slot(), e);
    } finally {
      running.remove(sender);
      slots().release(slot, reader.processId());
    }
  }

  private static SqlError shutdown() {
    return new SqlError(SqlState.ADMIN_SHUTDOWN, "the router is shutting down");
  }

  /// Ends all streams. Their clients resume on another router.
  @Override
  public void close() {
    closed = true;
    running.forEach(sender -> sender.fail(shutdown()));
  }
}
