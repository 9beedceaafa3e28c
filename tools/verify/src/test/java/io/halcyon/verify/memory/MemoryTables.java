package io.halcyon.verify.memory;

import io.halcyon.verify.database.BulkCounter;
import io.halcyon.verify.database.Deposits;
import io.halcyon.verify.database.Ledger;
import io.halcyon.verify.database.PaddedSession;
import io.halcyon.verify.database.Session;
import io.halcyon.verify.database.Tables;
import io.halcyon.verify.database.Txn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Tables, indexes and constraints made of keys, as an application without SQL would have to: so
/// they suffer from the defects of the database. A deleted row is an empty value.
final class MemoryTables implements Tables {
  private static final String GONE = "";

  private final Session session;

  MemoryTables(Session session) {
    this.session = session;
  }

  @Override
  public void create() {}

  @Override
  public void offer(long element) {
    session.put("queue/" + element, "1");
  }

  @Override
  public void take(int most, boolean skipping, Consumer<List<Long>> taking) {
    List<Long> first = ids(session.scan("queue/"), "queue/");
    session.transact(txn -> {
      List<Long> mine =
          first.stream()
              .filter(element -> !GONE.equals(txn.get("queue/" + element)))
              .limit(most)
              .toList();
      taking.accept(mine);
      mine.forEach(element -> txn.put("queue/" + element, GONE));
      return true;
    });
  }

  private static List<Long> ids(Map<String, String> pairs, String prefix) {
    return pairs.entrySet().stream()
        .filter(pair -> !pair.getValue().equals(GONE))
        .map(pair -> Long.valueOf(pair.getKey().substring(prefix.length())))
        .toList();
  }

  @Override
  public long next() {
    return session.transact(txn -> {
      String last = txn.get("sequence");
      long next = last == null ? 1 : Long.parseLong(last) + 1;
      txn.put("sequence", Long.toString(next));
      return next;
    });
  }

  @Override
  public Ledger ledger() {
    return new MemoryLedger(new PaddedSession(session));
  }

  @Override
  public BulkCounter bulkCounter() {
    return new MemoryBulkCounter(new PaddedSession(session), "bulk");
  }

  @Override
  public Deposits deposits() {
    return new MemoryDeposits(session, this::next);
  }

  @Override
  public BulkCounter staleCounter(Duration bound) {
    return bulkCounter();
  }

  @Override
  public BulkCounter cachedCounter(int database) {
    return new MemoryBulkCounter(new PaddedSession(session), "cached/" + database);
  }

  @Override
  public boolean mayCreateDatabases() {
    return true;
  }

  @Override
  public boolean addTeam(long team) {
    session.put("team/" + team, "1");
    return true;
  }

  @Override
  public boolean removeTeam(long team) {
    return session.transact(txn -> {
      boolean empty = members(txn).stream().noneMatch(member -> member.team() == team);
      if (empty) {
        txn.put("team/" + team, GONE);
      }
      return empty;
    });
  }

  private static List<Member> members(Txn txn) {
    List<Member> members = new ArrayList<>();
    txn.scan("member/")
        .forEach((key, value) -> {
          if (!value.equals(GONE)) {
            members.add(member(Long.parseLong(key.substring("member/".length())), value));
          }
        });
    return members;
  }

  private static Member member(long id, String value) {
    String[] words = value.split(" ", -1);
    return new Member(
        id, Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
  }

  @Override
  public boolean put(Member member) {
    return session.transact(txn -> {
      boolean taken =
          members(txn).stream()
              .anyMatch(each -> each.badge() == member.badge() && each.id() != member.id());
      if (taken || !"1".equals(txn.get("team/" + member.team()))) {
        return false;
      }
      unscore(txn, member.id());
      txn.put("scored/" + member.score() + "/" + member.id(), "1");
      txn.put("member/" + member.id(), member.badge() + " " + member.team() + " " + member.score());
      return true;
    });
  }

  private static void unscore(Txn txn, long id) {
    String before = txn.get("member/" + id);
    if (before != null && !before.equals(GONE)) {
      txn.put("scored/" + member(id, before).score() + "/" + id, GONE);
    }
  }

  @Override
  public void removeMember(long id) {
    session.transact(txn -> {
      unscore(txn, id);
      txn.put("member/" + id, GONE);
      return true;
    });
  }

  @Override
  public Seen read(long score, boolean shadowed) {
    String index = "scored/" + score + "/";
    return session.transact(txn ->
        new Seen(members(txn), ids(txn.scan("team/"), "team/"), ids(txn.scan(index), index)));
  }

  @Override
  public void openRooms() {}

  @Override
  public void book(Booking booking, int choice) {
    session.transact(txn -> {
      if (bookings(txn, booking.room()).stream().noneMatch(booking::overlaps)) {
        txn.put(key(booking), Long.toString(booking.until()));
      }
      return true;
    });
  }

  @Override
  public List<Booking> vacate(long room) {
    return session.transact(txn -> {
      List<Booking> all = bookings(txn, room);
      all.forEach(each -> txn.put(key(each), GONE));
      return all;
    });
  }

  private static String key(Booking booking) {
    return "room/" + booking.room() + "/" + booking.from();
  }

  private static List<Booking> bookings(Txn txn, long room) {
    String prefix = "room/" + room + "/";
    Map<String, String> pairs = txn.scan(prefix);
    return ids(pairs, prefix).stream()
        .map(from -> new Booking(room, from, Long.parseLong(pairs.get(prefix + from))))
        .toList();
  }

  @Override
  public void alter(int choice) {}

  @Override
  public void fill() {}

  @Override
  public void pad(String prefix) {}

  @Override
  public void runSchemaChangeJob(int choice) {}

  @Override
  public void inspect() {}

  @Override
  public void shadow() {
    // Its index stands for both.
  }
}
