package io.halcyon.verify.database;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// What only tables have: a queue, a sequence, and members of teams and bookings, kept in order by
/// constraints. One thread at a time.
///
/// Every method may throw {@link io.halcyon.core.failure.HalcyonException}, whose failure tells
/// whether it may have taken effect, and {@link WrongAnswerException}.
public interface Tables {
  /// One row: `badge` is unique, there is an index by `score`, and the team must be there.
  record Member(long id, long badge, long team, long score) {}

  /// What one transaction read.
  ///
  /// @param members by reading the table
  /// @param teams their ids
  /// @param scored the ids of the members with a score, by its index
  record Seen(List<Member> members, List<Long> teams, List<Long> scored) {}

  /// A room for the hours from one to before another.
  record Booking(long room, long from, long until) {

    public boolean overlaps(Booking other) {
      return room == other.room && from < other.until && other.from < until;
    }
  }

  /// Makes what the other methods use, unless it is there.
  void create();

  /// Puts an element into the queue.
  void offer(long element);

  /// Takes the first elements out of the queue.
  ///
  /// @param skipping leaves out those that somebody else is taking, and else waits for them
  /// @param taking is told of the elements before they may be gone; again if it is tried again
  void take(int most, boolean skipping, Consumer<List<Long>> taking);

  /// Returns the next value of the sequence.
  long next();

  BulkCounter bulkCounter();

  /// Returns a counter of a few rows whose reads may be stale up to a bound.
  BulkCounter staleCounter(Duration bound);

  /// @return whether it was done, and not refused
  boolean addTeam(long team);

  /// @return whether it was done, and not refused because the team has members
  boolean removeTeam(long team);

  /// Adds a member, or changes the one with this id.
  ///
  /// @return whether it was done, and not refused because the badge is taken or the team missing
  boolean put(Member member);

  void removeMember(long id);

  /// Reads everything in one transaction, once by the table and once by the index.
  ///
  /// @param shadowed whether by that of the {@link #shadow}
  Seen read(long score, boolean shadowed);

  /// Has a trigger keep the members' scores in a second table, with an inverted index. To be called
  /// before there are any; harmless when repeated.
  void shadow();

  /// Makes the table of bookings, with its exclusion constraint; harmless when repeated.
  void openRooms();

  /// Makes a booking, unless another overlaps it.
  ///
  /// @param choice under which isolation: a number of any size
  void book(Booking booking, int choice);

  /// Removes the bookings of a room, and returns them.
  List<Booking> vacate(long room);

  /// Changes the schema of the members, in a way that no other statement need notice.
  ///
  /// @param choice which way: a number of any size
  void alter(int choice);

  /// Gives the table of pairs so many other rows that a change of its schema is a job; harmless
  /// when repeated.
  void fill();

  /// Gives the table of pairs some thousand rows whose keys are a prefix, a tilde and a number;
  /// harmless when repeated.
  void pad(String prefix);

  /// Makes a change that goes through all rows of the table of pairs, and that no other statement
  /// need notice. May take a minute.
  ///
  /// @param choice which change: a number of any size
  void reshape(int choice);

  /// Looks whether the table of pairs has the rows of {@link #fill}, and its indexes what it has.
  ///
  /// @throws WrongAnswerException if not
  void inspect();
}
