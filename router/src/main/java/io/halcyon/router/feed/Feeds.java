package io.halcyon.router.feed;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.tenant.FairSlots;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.ProtectFeedRequest;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.audit.Protocol;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.router.watch.StreamStart;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.CallGuard;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.CurrentTenant;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Opens change feeds, limits their number, and ends them. Thread-safe.
public final class Feeds implements AutoCloseable {
  static final String RESTART_ADVICE =
      "restart it with an initial scan and no position or timestamp (a directory or topic keeps its position: use a new one)";

  private static final String FOREIGN_START_ADVICE = "the feed cannot continue; " + RESTART_ADVICE;
  private static final Failure CLOSED = new Failure.Unavailable("the router is shutting down");

  private final Watches watches;
  private final DistributedSqlEngine engine;
  private final TransactionStorage storage;
  private final ProtectedTimestamps protectedTimestamps;
  private final Access access;
  private final FairSlots slots;
  private final Set<Running> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// @param feedsMax the maximum number of open feeds
  public Feeds(
      Watches watches,
      DistributedSqlEngine engine,
      TransactionStorage storage,
      ProtectedTimestamps protectedTimestamps,
      Access access,
      int feedsMax) {
    this.watches = watches;
    this.engine = engine;
    this.storage = storage;
    this.protectedTimestamps = protectedTimestamps;
    this.access = access;
    this.slots = new FairSlots(feedsMax, "feeds", "router.watch.feeds-max", Duration.ofSeconds(1));
  }

  /// A handle to a feed that is starting or running. Thread-safe.
  public static final class Running {
    private volatile @Nullable Feed feed;
    private volatile @Nullable Failure ending;

    /// Ends the feed. The client may resume on another router.
    public void end(Failure failure) {
      ending = failure;
      Feed begun = feed;
      if (begun != null) {
        begun.end(failure);
      }
    }

    private void run(Feed begun) {
      feed = begun;
      Failure early = ending;
      if (early != null) {
        begun.end(early);
      }
      begun.run();
    }
  }

  /// Starts a feed on its own virtual thread.
  ///
  /// @throws HalcyonException `Overloaded` if the caller may have no more feeds, `Unavailable`
  ///   during shutdown
  public Running open(FollowRequest request, ChangefeedSink sink, Caller caller) {
    if (closed) {
      throw new HalcyonException(CLOSED);
    }
    Tenant tenant = access.guard(caller).tenant();
    FairSlots.Slot slot = slots.take(engine.memory().accounts().of(tenant));
    Running running = new Running();
    open.add(running);
    CallGuard.startThread(
        "halcyon-feed",
        () -> {
          try (slot;
              var _ = CurrentTenant.enter(tenant)) {
            running.run(
                new Feed(
                    this,
                    request,
                    sink,
                    new ChangefeedPrivileges(access, engine, caller, tenant.role(), null)));
          } catch (ClientGone gone) {
            // There is no client left to report to.
          } catch (SqlError e) {
            sink.fail(refusal(e));
          } catch (HalcyonException e) {
            sink.fail(e.failure());
          } finally {
            open.remove(running);
          }
        });
    return running;
  }

  /// Returns the history change that protects a position, if the caller could resume a feed there.
  /// Each role has its own namespace of protections. Blocks.
  ///
  /// @throws HalcyonException if the position is malformed or garbage collected, or a privilege is
  ///   missing
  public HistoryChange protection(ProtectFeedRequest request, Caller caller) {
    if (request.getName().isEmpty()) {
      throw new HalcyonException(new Failure.Invalid("a feed's protection needs a name"));
    }
    String role = URLEncoder.encode(caller.name(), StandardCharsets.UTF_8);
    String name = (role.isEmpty() ? "feed " : "feed of " + role + " ") + request.getName();
    if (request.getPosition().isEmpty()) {
      return HistoryChange.newBuilder().setRelease(name).build();
    }
    Position position = Position.parse(request.getPosition());
    requireHistory(position.start());
    try {
      // The position may have passed a catalog change of the next timestamp.
      ChangefeedSchema schema = engine.schemaAt(position.schemaAt(Feed.VERSION));
      if (!Lists.any(position.sources(), source -> needsPrivilege(source, schema))) {
        if (request.getFinishedExport()) {
          // Its tables were dropped before its end, so no change is left to deliver.
          return HistoryChange.newBuilder().setRelease(name).build();
        }
        throw new HalcyonException(
            new Failure.Invalid("the position follows no existing table or keys"));
      }
      new ChangefeedPrivileges(access, engine, caller, access.guard(caller).tenant().role(), null)
          .require(position, schema);
    } catch (SqlError e) {
      throw new HalcyonException(refusal(e), e);
    }
    HistoryProtection.Builder protection =
        HistoryProtection.newBuilder()
            .setName(name)
            .setTimestamp(position.neededFrom())
            .setFeedRole(caller.name());
    if (request.getFinishedExport()) {
      RoleDescriptor owner = engine.catalog().role(caller.name());
      protection.setExportRole(owner == null ? 0 : owner.id());
    }
    return HistoryChange.newBuilder().setProtect(protection).build();
  }

  boolean isFinalized() {
    return Finalization.isDone(watches.cluster().getLevel());
  }

  /// @throws HalcyonException with `OutOfRange` if the start is not in this cluster's history
  void requireHistory(StreamStart start) {
    Failure refusal = start.refusal(watches.cluster(), FOREIGN_START_ADVICE);
    if (refusal != null) {
      throw new HalcyonException(refusal);
    }
  }

  private boolean needsPrivilege(Source source, ChangefeedSchema schema) {
    return !(source instanceof Source.Table table)
        || (!table.gone()
            && !table.implied()
            && (table.withheld() ? engine.catalog() : schema.catalog()).find(table.id())
                instanceof TableDescriptor);
  }

  private static Failure refusal(SqlError error) {
    return error.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE)
        ? new Failure.Denied(error.message())
        : new Failure.Invalid(error.message());
  }

  /// Returns how many feeds are open.
  public int count() {
    return open.size();
  }

  /// Ends all feeds. Their clients resume on another router.
  @Override
  public void close() {
    closed = true;
    open.forEach(running -> running.end(CLOSED));
  }

  /// Returns the privileges of a job's feed. Blocks.
  ChangefeedPrivileges privilegesOf(FeedJobSpec.Definition job) {
    Caller creator =
        engine.catalog().find(job.role()) instanceof RoleDescriptor role
            ? new Caller(role.name(), true, "", Protocol.JOB)
            : new Caller("", false, "", Protocol.JOB);
    return new ChangefeedPrivileges(access, engine, creator, job.role(), job);
  }

  AuditTrail trail() {
    return access.trail();
  }

  Watches watches() {
    return watches;
  }

  ProtectedTimestamps protectedTimestamps() {
    return protectedTimestamps;
  }

  DistributedSqlEngine engine() {
    return engine;
  }

  TransactionStorage storage() {
    return storage;
  }
}
