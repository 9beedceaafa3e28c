package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.EventPart;
import io.halcyon.proto.v1.FeedEvent;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.feed.BacklogScan.State;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.StreamStart;
import io.halcyon.router.watch.Watch;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.table.ChangefeedRowDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One client's change feed. Its {@link Position} determines which of two states it is in: scanning
/// sources as of the position's timestamp, or streaming the changes after it.
///
/// The catalog is watched like any other table. Each catalog change writes one key, which sorts
/// before all rows of the same timestamp. A row is therefore emitted with the columns that it was
/// written with, and a table that is truncated or rewritten is scanned again at exactly the
/// timestamp of that change. A table that is only moved is followed under its new prefix.
///
/// A source that the role may not read in a catalog version is *withheld*: it is not watched, and
/// nothing is resolved. The version that makes it readable again scans its net changes. So does one
/// that has rebuilt a table, because its transaction may also have written rows.
///
/// Runs on its own thread; any thread may call {@link #end}.
final class Feed {
  private static final int MESSAGE_BYTES = 1 << 20;

  /// A larger event is sent in parts of this size, because gRPC clients accept 4 MiB by default.
  private static final int PART_BYTES = 2 << 20;

  /// Below the Java client's maximum message size.
  private static final int WHOLE_BYTES_MAX = 15 << 20;

  /// Converting a value to JSON needs this many times its size.
  private static final int COPIES = 6;

  static final ByteString VERSION = ByteString.copyFrom(ChangefeedSchema.versionKey());

  /// The catalog at the beginning of the backlogs that are being scanned.
  private record Baseline(long timestamp, ChangefeedSchema schema) {}

  private final Feeds owner;
  private final FollowRequest request;
  private final @Nullable ChangefeedSink sink;
  private final ChangefeedPrivileges privileges;
  private final ChangefeedEventBuilder eventBuilder;
  private final long openedAt;
  private final StreamStart requestedStart;
  // Reserves memory for the page or the messages that have not been sent yet.
  private final MessageReservation reservation;
  private final List<FeedEvent> pendingEvents = new ArrayList<>();
  private int pendingBytes;
  private Position position;
  private ChangefeedTables tables;
  private @Nullable Baseline baseline;
  private volatile @Nullable Failure ending;
  private volatile @Nullable ChangefeedQueue activeQueue;

  /// Prepares the feed to run. Blocks.
  ///
  /// @param sink null if the feed will not run
  /// @throws HalcyonException if it cannot start at the requested position
  /// @throws SqlError if a table does not exist, or the caller may not read it
  Feed(
      Feeds owner,
      FollowRequest request,
      @Nullable ChangefeedSink sink,
      ChangefeedPrivileges privileges) {
    this.owner = owner;
    this.request = request;
    this.sink = sink;
    this.reservation = owner.watches().pool().newReservation(CurrentTenant.get());
    this.privileges = privileges;
    this.eventBuilder = new ChangefeedEventBuilder(request.getBefore(), owner.storage());
    this.openedAt = owner.engine().now();
    Position resumed = request.hasPosition() ? Position.parse(request.getPosition()) : null;
    this.requestedStart =
        resumed == null
            ? new StreamStart(Math.max(0, request.getAfterTimestamp()), "")
            : resumed.start();
    owner.requireHistory(requestedStart);
    Position given = resumed == null ? startPosition() : resumed;
    if (resumed != null) {
      resumed.requireSame(request);
    }
    ChangefeedSchema schema = schemaAt(given.schemaAt(VERSION), null);
    // Partitions need no privileges of their own, so a client's list of them is not trusted.
    this.position = given.withPartitions(schema.catalog(), request.getInitialScan());
    this.tables = new ChangefeedTables(schema, position);
    requireTables();
    privileges.require(position, schema);
    long at = given.schemaAt(VERSION);
    privileges.requireAtStart(
        position, at, then -> (then == at ? schema : schemaAt(then, null)).catalog());
    if (position.scanned().isEmpty()) {
      // A position of an earlier release may lack them.
      var added = ChangefeedTables.successors(schema, position, at);
      pendingEvents.addAll(added.events());
      this.position = withholding(added.position(), schema, at);
      this.tables = new ChangefeedTables(schema, position);
      if (!added.events().isEmpty()) {
        privileges.require(position, schema);
      }
    }
  }

  /// Returns the position at which a feed would begin, and fails as the feed would. Blocks.
  static String startOf(Feeds owner, FollowRequest request, ChangefeedPrivileges privileges) {
    Feed feed = new Feed(owner, request, null, privileges);
    try (feed.reservation) {
      feed.awaitStart();
      owner.protectedTimestamps().protectPagedRead(feed.position.neededFrom(), feed::describe);
      // Events of tables that have taken a name precede the position, so a given one stays.
      return request.hasPosition()
          ? request.getPosition()
          : feed.position.inCluster(owner.watches().cluster().getClusterId()).text();
    }
  }

  /// A position without a cluster id may name tables of another cluster.
  private void requireTables() {
    for (Source.Table table : position.tables()) {
      if (!table.gone() && tables.table(table.id()) == null) {
        throw new HalcyonException(
            new Failure.OutOfRange(
                "the position names a table that this cluster did not have then: "
                    + Feeds.RESTART_ADVICE));
      }
    }
  }

  private Position startPosition() {
    long start = request.hasAfterTimestamp() ? request.getAfterTimestamp() : openedAt;
    if (start <= 0 || start > openedAt) {
      throw new HalcyonException(new Failure.Invalid("a feed begins now or in the past"));
    }
    ChangefeedSchema schema = schemaAt(start, null);
    List<Source> sources = new ArrayList<>();
    for (String name : request.getTablesList().stream().distinct().toList()) {
      privileges.requireDatabaseOf(name, schema.catalog());
      int id = schema.tableNamed(name).table().id();
      if (sources.stream().anyMatch(s -> s instanceof Source.Table t && t.id() == id)) {
        throw new HalcyonException(new Failure.Invalid("table " + name + " is named twice"));
      }
      sources.add(new Source.Table(id, name, Source.Backlog.of(request.getInitialScan()), false));
    }
    sources.addAll(Position.pairs(request));
    Position.requireBounds(sources);
    return new Position(Cursor.after(start), sources, ByteString.EMPTY, "");
  }

  private ChangefeedSchema schemaAt(long timestamp, @Nullable ChangefeedSchema previous) {
    try {
      return previous == null
          ? owner.engine().schemaAt(timestamp)
          : owner.engine().schemaAt(timestamp, previous);
    } catch (HalcyonException e) {
      throw explained(e, timestamp);
    }
  }

  /// Adds advice to the failure of a feed whose position is too old.
  private static HalcyonException explained(HalcyonException e, long timestamp) {
    if (!(e.failure() instanceof Failure.OutOfRange)) {
      return e;
    }
    return new HalcyonException(
        new Failure.OutOfRange(
            ("the feed is at %s, and the changes since then have been garbage collected or erased: "
                    + "%s. A feed can pause for "
                    + "node.replica.protection-max if its position is protected, else for node.replica.gc-window")
                .formatted(new HlcTimestamp(timestamp), Feeds.RESTART_ADVICE)),
        e);
  }

  /// Ends the feed in any state. Callable from any thread.
  void end(Failure failure) {
    ending = failure;
    ChangefeedQueue queue = activeQueue;
    if (queue != null) {
      queue.end(failure);
    }
  }

  /// Runs until the client disconnects or nothing is left to follow.
  ///
  /// @throws HalcyonException if the feed cannot continue
  /// @throws SqlError if the caller has lost the privilege to read a source
  /// @throws ClientGone if the client has disconnected
  void run() {
    try (reservation) {
      privileges.recordStart(position, tables.schema().catalog());
      awaitStart();
      // After this message the client can resume on another router.
      send(FollowResponse.newBuilder().setOpenedTimestamp(openedAt));
      while (!isOver()) {
        Failure failure = ending;
        if (failure != null) {
          throw new HalcyonException(failure);
        }
        Source unread = position.unread();
        if (unread == null || position.isMidTimestamp()) {
          follow();
        } else {
          scan(unread);
        }
      }
      if (position.isMidTimestamp()) {
        position = position.at(Cursor.after(position.cursor().resolved() + 1));
      }
      send(FollowResponse.newBuilder().setEnded(true));
      sink().complete();
    } catch (HalcyonException e) {
      owner.requireHistory(requestedStart); // the more exact cause
      throw explained(e, position.neededFrom());
    }
  }

  private void awaitStart() {
    if (!request.hasPosition() && !request.hasAfterTimestamp()) {
      FeedStart.awaitClosed(owner.watches(), prefixes(_ -> true), openedAt);
    }
  }

  /// @throws SqlError if the caller may no longer read a source
  void requirePrivileges() {
    privileges.require(position, tables.schema());
  }

  /// A table may have taken the name of a dropped one since, so the feed first reaches its start.
  private boolean isOver() {
    return position.isAllGone() && position.schemaAt(VERSION) >= openedAt;
  }

  /// Emits one page of a source's backlog as of the position's timestamp.
  private void scan(Source source) {
    BacklogScan scan = scanOf(source);
    ByteString scanned =
        scan == null
            ? ByteString.EMPTY
            : scan.next(
                position.scanned(),
                reservation,
                (key, outOfLineBytes, event) -> {
                  position = position.scannedTo(source, key);
                  emit(outOfLineBytes, event);
                });
    position = position.scannedTo(source, scanned);
    if (scanned.isEmpty() && Lists.any(position.sources(), Source::withheld)) {
      // The position may have been that of another role.
      position = withholding(position, tables.schema(), position.cursor().resolved());
    }
    flush();
    reservation.shrinkTo(0);
  }

  /// Returns null if the source is known to have no differences.
  private @Nullable BacklogScan scanOf(Source source) {
    long at = position.cursor().resolved();
    long since = source.backlog().since();
    State now;
    State earlier = null;
    switch (source) {
      case Source.Pairs pairs -> {
        now = new State(pairs.stored(), at, null);
        earlier = since == 0 ? null : new State(pairs.stored(), since, null);
      }
      case Source.Table followed -> {
        ChangefeedRowDecoder table = Objects.requireNonNull(tables.table(followed.id()));
        now = State.of(table, at);
        if (since != 0) {
          ChangefeedRowDecoder old = tableAsOf(since, followed.id());
          if (since == at - 1 && table.hasOnlyRowsOf(old)) {
            return null;
          }
          earlier = State.of(old, since);
        }
      }
    }
    return new BacklogScan(owner.storage(), eventBuilder, now, earlier);
  }

  private ChangefeedRowDecoder tableAsOf(long timestamp, int id) {
    if (baseline == null || baseline.timestamp() != timestamp) {
      baseline = new Baseline(timestamp, schemaAt(timestamp, null));
    }
    ChangefeedRowDecoder table = baseline.schema().table(id);
    if (table == null) {
      throw new HalcyonException(new Failure.Invalid("not a position of this cluster's feeds"));
    }
    return table;
  }

  /// Returns a position that withholds what the role may not read in a catalog version.
  ///
  /// @throws SqlError 42501 if there is any such source, and the upgrade is not finalized
  private Position withholding(Position from, ChangefeedSchema schema, long at) {
    Position next = from.withholding(privileges.hiddenIn(schema.catalog(), from), at);
    if (!owner.isFinalized() && Lists.any(next.sources(), Source::withheld)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied as of %s: the feed can pass that time once the upgrade is finalized"
              .formatted(new HlcTimestamp(at)));
    }
    return next;
  }

  private byte[] prefix(Source source) {
    return switch (source) {
      case Source.Table table -> Objects.requireNonNull(tables.table(table.id())).prefix();
      case Source.Pairs pairs -> pairs.stored().toByteArray();
    };
  }

  /// Returns the catalog's key, and the prefixes of the wanted sources that still exist.
  private List<ByteString> prefixes(Predicate<Source> wanted) {
    List<ByteString> prefixes = new ArrayList<>();
    prefixes.add(VERSION);
    for (Source source : position.sources()) {
      if (wanted.test(source) && !source.gone()) {
        prefixes.add(ByteString.copyFrom(prefix(source)));
      }
    }
    return prefixes;
  }

  /// Streams changes until a source must be scanned or the set of watched keys changes.
  private void follow() {
    baseline = null;
    ChangefeedQueue queue = new ChangefeedQueue(reservation, Purpose.FEED);
    List<ByteString> prefixes = prefixes(source -> !source.unread());
    WatchTarget target = WatchTarget.feed(prefixes, position.cursor(), request.getProgressMillis());
    Watch watch = owner.watches().open(target, queue);
    activeQueue = queue;
    Failure failure = ending;
    if (failure != null) {
      queue.end(failure);
    }
    watch.start();
    try {
      boolean keepWatching = true;
      while (keepWatching) {
        WatchResponse message = queue.next();
        keepWatching = processMessage(message);
        queue.release(message);
        watch.wake();
      }
    } finally {
      activeQueue = null;
      queue.close();
      watch.cancel();
    }
  }

  /// Emits the events of a watch message.
  ///
  /// @return whether the watch should continue
  private boolean processMessage(WatchResponse message) {
    // If a scan is pending, only the rest of the timestamp that caused it is emitted first.
    long end = position.unread() == null ? Long.MAX_VALUE : position.cursor().resolved() + 1;
    for (WatchEvent event : message.getEventsList()) {
      if (event.getTimestamp() > end) {
        break;
      }
      position = position.at(Cursor.afterEvent(event));
      if (!event.getKey().equals(VERSION)) {
        emit(eventBuilder.outOfLineBytes(event), () -> eventBuilder.of(event, tables));
      } else if (applySchemaChange(event.getTimestamp())) {
        flush();
        return false;
      }
    }
    long resolved = Math.min(end, message.getResolvedTimestamp());
    if (resolved > position.cursor().resolved()) {
      position = position.at(Cursor.after(resolved));
    }
    flush();
    return resolved < end && !isOver();
  }

  /// Switches to a new catalog version.
  ///
  /// @return whether the set of watched keys has changed
  private boolean applySchemaChange(long at) {
    ChangefeedSchema schema = schemaAt(at, tables.schema());
    ChangefeedTables.SchemaChange changed = tables.diff(schema, position, at, owner.isFinalized());
    Position next = withholding(changed.position(), schema, at);
    ChangefeedTables later = new ChangefeedTables(schema, next);
    boolean others = !next.sources().equals(position.sources()) || !tables.hasSamePrefixes(later);
    tables = later;
    position = next;
    privileges.require(position, later.schema());
    changed.events().forEach(this::emit);
    return others;
  }

  /// @param outOfLineBytes the size of the out-of-line values that are read to build the event
  private void emit(long outOfLineBytes, Supplier<@Nullable FeedEvent> event) {
    if (outOfLineBytes == 0) {
      Optional.ofNullable(event.get()).ifPresent(this::emit);
      return;
    }
    long neededBytes = COPIES * outOfLineBytes;
    CompletableFuture<Boolean> granted = new CompletableFuture<>();
    reservation.reserveAsyncWithDefaultTimeout(
        neededBytes, () -> granted.complete(true), () -> granted.complete(false));
    if (!granted.join()) {
      throw new HalcyonException(Failure.Overloaded.noRoom(neededBytes));
    }
    Optional.ofNullable(event.get()).ifPresent(this::emit);
    reservation.release(neededBytes);
  }

  private void emit(FeedEvent event) {
    if (request.getInParts() && event.getSerializedSize() > PART_BYTES) {
      emitInParts(event.toByteString());
      return;
    }
    if (event.getSerializedSize() > WHOLE_BYTES_MAX && !sink().acceptsAnySize()) {
      throw new HalcyonException(
          new Failure.Unsupported(
              "a change of %s has %d bytes: follow it with a newer client, or set in_parts"
                  .formatted(event.getTable(), event.getSerializedSize())));
    }
    pendingEvents.add(event);
    pendingBytes += event.getSerializedSize();
    if (pendingBytes >= MESSAGE_BYTES) {
      flush();
    }
  }

  private void emitInParts(ByteString event) {
    for (int from = 0; from < event.size(); from += PART_BYTES) {
      int to = Math.min(event.size(), from + PART_BYTES);
      FollowResponse.Builder response =
          FollowResponse.newBuilder()
              .setPart(
                  EventPart.newBuilder()
                      .setOffset(from)
                      .setData(event.substring(from, to))
                      .setLast(to == event.size()));
      if (to == event.size()) {
        send(response);
      } else {
        sink().send(response.build(), reservation);
      }
    }
  }

  private void flush() {
    send(FollowResponse.newBuilder());
  }

  private void send(FollowResponse.Builder response) {
    // A restore may have begun since the feed did.
    owner.requireHistory(requestedStart);
    String clusterId = owner.watches().cluster().getClusterId();
    response.addAllEvents(pendingEvents).setPosition(position.inCluster(clusterId).text());
    if (position.isResolved()) {
      response.setResolvedTimestamp(position.cursor().resolved());
    }
    pendingEvents.clear();
    pendingBytes = 0;
    owner.protectedTimestamps().protectPagedRead(position.neededFrom(), this::describe);
    sink().send(response.build(), reservation);
  }

  private ChangefeedSink sink() {
    return Objects.requireNonNull(sink);
  }

  private String describe() {
    String sources =
        request.getTablesCount() == 0 ? "key prefixes" : String.join(", ", request.getTablesList());
    return "a feed of " + sources + privileges.caller().attribution();
  }
}
