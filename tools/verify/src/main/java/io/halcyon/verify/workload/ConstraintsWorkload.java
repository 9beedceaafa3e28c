package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.verify.database.Tables;
import io.halcyon.verify.database.Tables.Member;
import io.halcyon.verify.database.Tables.Seen;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Inserts, updates and deletes teams and their members, concurrently with DDL. Badges must be
/// unique, every member's team must exist, and the index must match the table.
///
/// An audit reads everything and records the members that violate these rules.
final class ConstraintsWorkload implements Workload {
  static final String WRONG = "wrong members";

  private static final int MEMBERS = 40;
  private static final int BADGES = 30;
  private static final int TEAMS = 6;
  private static final int SCORES = 5;

  private final TxnLog log;
  private final boolean shadowed;

  /// @param shadowed whether the index is an inverted one, on a table that a trigger maintains
  ConstraintsWorkload(WorkloadContext context, boolean shadowed) {
    this.shadowed = shadowed;
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return shadowed
        ? List.of(client -> OperationOutcome.of(client.session().tables()::shadow))
        : List.of();
  }

  @Override
  public OperationOutcome step(Client client) {
    int choice = client.random().nextInt(1_000);
    if (choice < 250) {
      return audit(client);
    }
    Tables tables = client.session().tables();
    long team = client.hot(TEAMS);
    if (choice < 350) {
      return change(client, () -> tables.addTeam(team));
    }
    if (choice < 450) {
      return change(client, () -> tables.removeTeam(team));
    }
    long id = client.hot(MEMBERS);
    if (choice < 550) {
      return change(client, () -> tables.removeMember(id));
    }
    if (choice < 560) {
      int way = client.random().nextInt(Integer.MAX_VALUE);
      return change(client, () -> tables.alter(way));
    }
    Member member = new Member(id, client.hot(BADGES), team, client.random().nextInt(SCORES));
    return change(client, () -> tables.put(member));
  }

  private OperationOutcome change(Client client, Runnable change) {
    return log.tell(client, _ -> change.run());
  }

  private OperationOutcome audit(Client client) {
    long score = client.random().nextInt(SCORES);
    return log.tell(
        client,
        actions -> {
          Set<Long> wrong = wrong(client.session().tables().read(score, shadowed), score);
          long[] ids = wrong.stream().mapToLong(Long::longValue).toArray();
          actions.add(new Action.ReadList(WRONG, Elements.of(ids)));
        });
  }

  /// Returns the ids of the members that violate a rule.
  private static Set<Long> wrong(Seen seen, long score) {
    Set<Long> badges = new HashSet<>();
    Set<Long> wrong = new TreeSet<>();
    for (Member member : seen.members()) {
      if (!badges.add(member.badge()) || !seen.teams().contains(member.team())) {
        wrong.add(member.id());
      }
    }
    Set<Long> scored =
        seen.members().stream()
            .filter(member -> member.score() == score)
            .map(Member::id)
            .collect(Collectors.toSet());
    Set<Long> indexed = new HashSet<>(seen.scored());
    scored.stream().filter(id -> !indexed.contains(id)).forEach(wrong::add);
    indexed.stream().filter(id -> !scored.contains(id)).forEach(wrong::add);
    return wrong;
  }

  @Override
  public List<Step> closing() {
    return List.of(this::audit);
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
