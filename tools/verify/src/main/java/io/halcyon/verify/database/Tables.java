package io.halcyon.verify.database;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// The SQL-only operations of workloads: a queue, a sequence, and team members and bookings that
/// constraints protect. One thread at a time.
///
/// Every method may throw {@link io.halcyon.core.failure.HalcyonException}, whose failure indicates
/// whether the operation may have taken effect, and {@link WrongAnswerException}.
public interface Tables {
  /// The number of databases that have a {@link #cachedCounter}.
  int CACHED_DATABASES = 3;

  /// One row: `badge` is unique, `score` is indexed, and the team must exist.
  record Member(long id, long badge, long team, long score) {}

  /// The rows that one transaction read.
  ///
  /// @param members from a scan of the table
  /// @param teams the ids of the teams
  /// @param scored the ids of the members with a given score, read through the index
  record Seen(List<Member> members, List<Long> teams, List<Long> scored) {}

  /// A booking of a room for the hours `from` (inclusive) to `until` (exclusive).
  record Booking(long room, long from, long until) {

    public boolean overlaps(Booking other) {
      return room == other.room && from < other.until && other.from < until;
    }
  }

  /// Creates the objects that the other methods use, unless they exist.
  void create();

  /// Puts an element into the queue.
  void offer(long element);

  /// Removes the first elements from the queue.
  ///
  /// @param skipping whether to skip elements that another transaction has locked, rather than wait
  ///   for them
  /// @param taking receives the elements before they may be removed, and again on each retry
  void take(int most, boolean skipping, Consumer<List<Long>> taking);

  /// Returns the next value of the sequence.
  long next();

  BulkCounter bulkCounter();

  Deposits deposits();

  /// Only the tables of {@link Database#publishingSession} have one.
  Ledger ledger();

  /// Returns a counter of a few rows whose reads may be stale up to a bound.
  BulkCounter staleCounter(Duration bound);

  /// Returns a counter of a few rows in a cached table.
  ///
  /// @param database below {@link #CACHED_DATABASES}; 0 is the session's own
  BulkCounter cachedCounter(int database);

  /// Returns whether the user may have a {@link #cachedCounter} in further databases.
  boolean mayCreateDatabases();

  /// @return whether the team was added, rather than rejected
  boolean addTeam(long team);

  /// @return whether the team was removed, rather than rejected because it has members
  boolean removeTeam(long team);

  /// Adds a member, or updates the one with this id.
  ///
  /// @return whether it succeeded, rather than being rejected because the badge is taken or the
  ///   team is missing
  boolean put(Member member);

  void removeMember(long id);

  /// Reads everything in one transaction, once from the table and once through the index.
  ///
  /// @param shadowed whether to use the index of the {@link #shadow} table
  Seen read(long score, boolean shadowed);

  /// Creates a trigger that maintains the members' scores in a second table with an inverted index.
  /// Must be called before any member exists. Idempotent.
  void shadow();

  /// Creates the table of bookings, with its exclusion constraint. Idempotent.
  void openRooms();

  /// Adds a booking, unless another overlaps it.
  ///
  /// @param choice selects the isolation level; a number of any size
  void book(Booking booking, int choice);

  /// Removes the bookings of a room, and returns them.
  List<Booking> vacate(long room);

  /// Runs DDL on the members that is transparent to other statements.
  ///
  /// @param choice selects the DDL; a number of any size
  void alter(int choice);

  /// Adds enough other rows to the pair table that DDL on it runs as a job. Idempotent.
  void fill();

  /// Adds a few thousand rows to the pair table, whose keys are a prefix, a tilde and a number.
  /// Idempotent.
  void pad(String prefix);

  /// Runs DDL that processes all rows of the pair table and is transparent to other statements. May
  /// take a minute.
  ///
  /// @param choice selects the DDL; a number of any size
  void runSchemaChangeJob(int choice);

  /// Checks that the pair table has the rows of {@link #fill}, and that its indexes match it.
  ///
  /// @throws WrongAnswerException if not
  void inspect();
}
