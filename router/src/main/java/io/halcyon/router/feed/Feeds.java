package io.halcyon.router.feed;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.ProtectFeedRequest;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.history.OldReads;
import io.halcyon.router.transact.TransactionStorage;
import io.halcyon.router.watch.Watches;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.engine.FedSchema;
import io.halcyon.sql.engine.StoredEngine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens feeds, bounds how many there are, and ends them. Thread-safe.
public final class Feeds implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Feeds.class);
  private static final Failure CLOSED = new Failure.Unavailable("the router is shutting down");

  private final Watches watches;
  private final StoredEngine engine;
  private final TransactionStorage storage;
  private final OldReads oldReads;
  private final Access access;
  private final int feedsMax;
  private final Set<Running> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// @param feedsMax feeds open at a time, at most
  public Feeds(
      Watches watches,
      StoredEngine engine,
      TransactionStorage storage,
      OldReads oldReads,
      Access access,
      int feedsMax) {
    this.watches = watches;
    this.engine = engine;
    this.storage = storage;
    this.oldReads = oldReads;
    this.access = access;
    this.feedsMax = feedsMax;
  }

  /// A feed that has been asked for. Thread-safe.
  public static final class Running {
    private volatile @Nullable Feed feed;
    private volatile @Nullable Failure ending;

    /// Ends it; the client may go on elsewhere.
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

  /// Begins a feed, on a virtual thread of its own.
  ///
  /// @throws HalcyonException `Overloaded` if there are too many, `Unavailable` at the end
  public Running open(FollowRequest request, FeedOutlet outlet, Caller caller) {
    if (closed) {
      throw new HalcyonException(CLOSED);
    }
    if (open.size() >= feedsMax) {
      throw new HalcyonException(
          new Failure.Overloaded(
              "the router has %d feeds open (router.watch.feeds-max)".formatted(feedsMax),
              Duration.ofSeconds(1)));
    }
    Running running = new Running();
    open.add(running);
    Thread.ofVirtual()
        .name("halcyon-feed")
        .start(() -> {
          try {
            running.run(new Feed(this, request, outlet, new FeedRights(access, engine, caller)));
          } catch (ClientGone gone) {
            // Nobody is left who could be told.
          } catch (SqlError e) {
            outlet.fail(refusal(e));
          } catch (HalcyonException e) {
            outlet.fail(e.failure());
          } catch (RuntimeException e) {
            log.atError().setCause(e).log("feed broke");
            outlet.fail(new Failure.Internal("the feed failed: " + e));
          } finally {
            open.remove(running);
          }
        });
    return running;
  }

  /// Returns the change that protects a position, if the caller could resume a feed there. Each
  /// role has its own names. Blocks.
  ///
  /// @throws HalcyonException if the position is malformed or collected, or a privilege is missing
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
    long timestamp = position.cursor().resolved();
    try {
      FedSchema schema = engine.schemaAt(timestamp);
      if (!Lists.any(position.sources(), source -> needsPrivilege(source, schema))) {
        throw new HalcyonException(
            new Failure.Invalid("the position follows no existing table or keys"));
      }
      new FeedRights(access, engine, caller).require(position, schema);
    } catch (SqlError e) {
      throw new HalcyonException(refusal(e), e);
    }
    return HistoryChange.newBuilder()
        .setProtect(
            HistoryProtection.newBuilder()
                .setName(name)
                .setTimestamp(timestamp)
                .setFeedRole(caller.name()))
        .build();
  }

  private static boolean needsPrivilege(Source source, FedSchema schema) {
    return !(source instanceof Source.Table table)
        || (!table.gone()
            && !table.implied()
            && schema.catalog().find(table.id()) instanceof TableDescriptor);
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

  /// Ends all feeds: their clients go on at another router.
  @Override
  public void close() {
    closed = true;
    open.forEach(running -> running.end(CLOSED));
  }

  Watches watches() {
    return watches;
  }

  OldReads oldReads() {
    return oldReads;
  }

  StoredEngine engine() {
    return engine;
  }

  TransactionStorage storage() {
    return storage;
  }
}
