package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.HistoryProtection;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.replication.LogSequenceNumber;

/// Slots, snapshots and privileges, through two routers.
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReplicationSlotsIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(2).spreadTables();

  private static TestRouter second;
  private static PublisherSession sql;

  @BeforeAll
  static void start() throws IOException, SQLException {
    second = CLUSTER.addRouter();
    sql = PublisherSession.open(url("halcyon"));
    sql.run("create table t (id int primary key); create publication p for table t");
  }

  @AfterAll
  static void stop() throws SQLException {
    sql.close();
  }

  private static String url(String user) {
    return CLUSTER.jdbcUrl(user);
  }

  private static String url(TestRouter router) {
    return router.jdbcUrl("halcyon");
  }

  private static void create(String slot) {
    sql.run("select pg_create_logical_replication_slot('%s', 'pgoutput')".formatted(slot));
  }

  private static String now() {
    return sql.one("select pg_current_wal_lsn()");
  }

  private static List<String> show(String columns, String slot) {
    return sql.run(
        "select %s from pg_replication_slots where slot_name = '%s'".formatted(columns, slot));
  }

  @Test
  void anExportedSnapshotAndTheStreamMeetExactlyOnAnyRouter() throws SQLException {
    sql.run("create table e (id int primary key); create publication e for table e");
    sql.run("insert into e values (1)");
    try (PublisherSession creator = PublisherSession.replication(url("halcyon"));
        PublisherSession other = PublisherSession.replication(url(second))) {
      sql.run("begin", "insert into e values (2)");
      String[] slot = creator.one("CREATE_REPLICATION_SLOT e LOGICAL pgoutput").split(",", -1);
      sql.run("commit");

      assertThat(
              other.run(
                  "begin isolation level repeatable read",
                  "set transaction snapshot '%s'".formatted(slot[2]),
                  "select id from e"))
          .containsExactly("1");
      assertThat(other.run("select pg_current_wal_lsn(), pg_current_xact_id()")).hasSize(1);
      other.run("commit");
      assertThat(other.one("IDENTIFY_SYSTEM").split(",", -1)[0])
          .isEqualTo(creator.one("IDENTIFY_SYSTEM").split(",", -1)[0]);
      assertThat(show("confirmed_flush_lsn, active, wal_status", "e"))
          .containsExactly(slot[1] + ",f,reserved");
    }
    try (SlotReader reader = new SlotReader(url(second), "e", "e")) {
      assertThat(reader.upTo(now())).containsExactly(List.of("I e N(2)"));
      assertThat(reader.finish().run("DROP_REPLICATION_SLOT e WAIT", "SHOW wal_level"))
          .containsExactly("logical");
    }
    assertThat(show("1", "e")).isEmpty();
  }

  @Test
  void aTemporarySlotLendsItsSnapshotAndEndsWithItsSession() throws SQLException {
    String create = "CREATE_REPLICATION_SLOT brief TEMPORARY LOGICAL pgoutput (SNAPSHOT 'use')";
    try (PublisherSession session = PublisherSession.replication(url(second))) {
      assertThatThrownBy(() -> session.run(create)).hasMessageContaining("inside a transaction");
      session.run("begin read only isolation level repeatable read", create);
      sql.run("insert into t values (10)");

      assertThat(session.run("select id from t where id = 10")).isEmpty();
      assertThat(show("temporary, active", "brief")).containsExactly("t,t");
    }
    Eventually.holds("the slot is gone", () -> show("1", "brief").isEmpty());
    Eventually.holds(
        "its history is released",
        () ->
            second.process().view().current().state().getHistory().getProtectionsList().stream()
                .noneMatch(each -> each.getName().startsWith("slot brief ")));
  }

  @Test
  void aSlotHasOneReaderAndResumesOnAnotherRouter() throws IOException, SQLException {
    create("moving");
    sql.run("insert into t values (20)", "insert into t values (21)");
    SlotReader.Transaction unconfirmed;
    TestRouter third = CLUSTER.addRouter();
    try (SlotReader reader = new SlotReader(url(third), "moving", "p")) {
      String end = reader.next().end().asString();
      reader.confirm();
      unconfirmed = reader.next();
      Eventually.holds(
          "the position is stored", () -> show("confirmed_flush_lsn", "moving").contains(end));

      assertThatThrownBy(() -> new SlotReader(url(second), "moving", "p"))
          .hasMessageContaining("is active for PID");
      third.close();
      assertThatThrownBy(reader::next).isInstanceOf(SQLException.class);
    } finally {
      third.close();
    }
    try (SlotReader reader = new SlotReader(url(second), "moving", "p")) {
      assertThat(reader.next()).isEqualTo(unconfirmed);
    }
  }

  @Test
  void anIdleSlotAdvancesAndItsReaderCanBeTerminated() throws SQLException {
    create("idle");
    try (SlotReader reader = new SlotReader(url(second), "idle", "p")) {
      String target = now();
      assertThat(reader.upTo(target)).isEmpty();
      reader.confirm();

      String caughtUp =
          """
          select state from pg_stat_replication join pg_replication_slots on pid = active_pid
          where slot_name = 'idle' and least(confirmed_flush_lsn, replay_lsn) >= '%s'
          """
              .formatted(target);
      Eventually.holds("the slot advances", () -> sql.run(caughtUp).contains("streaming"));
      assertThat(show("pg_terminate_backend(active_pid)", "idle")).containsExactly("t");
      assertThatThrownBy(reader::next).isInstanceOf(SQLException.class);
    }
    Eventually.holds("the slot is free", () -> show("active", "idle").contains("f"));
  }

  @Test
  void aSilentReaderIsDisconnected() throws SQLException {
    create("silent");
    String url = url(second) + "&options=-c%20wal_sender_timeout=1s";
    try (SlotReader reader = new SlotReader(url, "silent", "p")) {
      Eventually.holds("the slot is free", () -> show("active", "silent").contains("f"));
      assertThatThrownBy(reader::next).isInstanceOf(SQLException.class);
    }
  }

  @Test
  void advancingSkipsChangesAndNeverGoesBack() throws SQLException {
    create("skip");
    String advance = "select end_lsn from pg_replication_slot_advance('skip', '%s')";
    sql.run("insert into t values (30)");
    String middle = now();
    sql.run("insert into t values (31)");

    assertThat(sql.one(advance.formatted(middle))).isEqualTo(middle);
    assertThatThrownBy(() -> sql.run(advance.formatted("0/1"))).hasMessageStartingWith("55000");
    try (SlotReader reader = new SlotReader(url("halcyon"), "skip", "p")) {
      assertThat(reader.next().changes()).containsExactly("I t N(31)");
    }
  }

  @Test
  void advancingDoesNotSkipATransactionThatIsStillOpen() throws SQLException {
    create("late");
    try (PublisherSession writer = PublisherSession.open(url(second))) {
      writer.run("begin", "insert into t values (32)");
      sql.run("select pg_replication_slot_advance('late', pg_current_wal_lsn())");
      writer.run("commit");
    }
    try (SlotReader reader = new SlotReader(url("halcyon"), "late", "p")) {
      assertThat(reader.upTo(now())).containsExactly(List.of("I t N(32)"));
    }
  }

  @Test
  void functionsPeekAtAndConsumeWholeTransactionsWithTheStreamsPositions() throws SQLException {
    create("polled");
    sql.run("insert into t values (50), (51)", "insert into t values (52)");
    String middle = now();
    sql.run("insert into t values (53)");
    String kinds = "select string_agg(chr(get_byte(data, 0)), ''), count(distinct xid::text) from ";

    assertThat(sql.one(kinds + changes("peek", "polled", "null, null"))).isEqualTo("BRIICBICBIC,3");
    String firstEnd =
        sql.one(
            "select lsn from %s order by 1 desc".formatted(changes("peek", "polled", "null, 1")));
    try (SlotReader reader = new SlotReader(url(second), "polled", "p")) {
      assertThat(reader.next().end().asString()).isEqualTo(firstEnd);
    }
    assertThat(sql.one(kinds + changes("get", "polled", "null, 1"))).isEqualTo("BRIIC,1");
    assertThat(sql.one(kinds + changes("get", "polled", "'%s', null".formatted(middle))))
        .isEqualTo("BRIC,1");
    assertThat(sql.one(kinds + changes("get", "polled", "null, null"))).isEqualTo("BRIC,1");
    assertThat(sql.one(kinds + changes("get", "polled", "null, null"))).isEqualTo("null,0");
  }

  @Test
  void aStatementThatHasConsumedChangesIsNotRetriedWithoutThem() {
    create("once");
    sql.run("insert into t values (60)");
    String conflicting =
        """
        do $$ begin
          if (select count(*) from %s) > 0 then raise serialization_failure; end if;
        end $$
        """
            .formatted(changes("get", "once", "null, null"));

    assertThatThrownBy(() -> sql.run(conflicting)).hasMessageStartingWith("40001");
  }

  private static String changes(String verb, String slot, String limits) {
    return "pg_logical_slot_%s_binary_changes('%s', %s, 'proto_version', '1', 'publication_names', 'p')"
        .formatted(verb, slot, limits);
  }

  @Test
  void aSlotWithoutItsProtectionIsLost() {
    create("gone");
    Eventually.holds("the slot is protected", () -> protectionOf("gone").isPresent());
    var _ =
        CLUSTER
            .router()
            .process()
            .admin()
            .changeHistory(
                HistoryChange.newBuilder().setRelease(protectionOf("gone").orElseThrow()).build(),
                Duration.ofMinutes(1));

    Eventually.holds(
        "the slot is lost", () -> show("wal_status, restart_lsn", "gone").contains("lost,null"));
    assertThatThrownBy(() -> new SlotReader(url("halcyon"), "gone", "p"))
        .hasMessageContaining("The slot is lost");
    assertThat(sql.run("select pg_drop_replication_slot('gone')")).hasSize(1);
  }

  private static Optional<String> protectionOf(String slot) {
    return CLUSTER
        .router()
        .process()
        .view()
        .current()
        .state()
        .getHistory()
        .getProtectionsList()
        .stream()
        .map(HistoryProtection::getName)
        .filter(name -> name.startsWith("slot " + slot + " "))
        .findAny();
  }

  @Test
  void badRequestsAreRefused() {
    create("taken");
    LogSequenceNumber future = LogSequenceNumber.valueOf("7FFFFFFF/0");

    assertThatThrownBy(() -> create("taken")).hasMessageStartingWith("42710");
    assertThatThrownBy(() -> create("Bad name")).hasMessageStartingWith("42602");
    assertThatThrownBy(() -> sql.run("select pg_create_logical_replication_slot('x', 'wal2json')"))
        .hasMessageStartingWith("0A000");
    assertThatThrownBy(() ->
            sql.run("select pg_logical_slot_peek_binary_changes('taken', null, null, 'binary')"))
        .hasMessageContaining("\"binary\" has no value");
    assertThatThrownBy(() ->
            sql.run("select pg_logical_slot_get_binary_changes(null, null, null, 'binary', 'on')"))
        .hasMessageStartingWith("22004");
    assertThatThrownBy(() -> new SlotReader(url("halcyon"), "absent", "p"))
        .hasMessageContaining("slot \"absent\" does not exist");
    assertThatThrownBy(() -> new SlotReader(url("halcyon"), "taken", "typo"))
        .hasMessageContaining("publication \"typo\" does not exist");
    assertThatThrownBy(() -> new SlotReader(url("halcyon"), "taken", "p", future, false))
        .hasMessageContaining("is ahead of the current position");
  }

  @Test
  void theReplicationAttributeAloneAllowsStreamingAndOnlyASuperuserGivesIt() throws SQLException {
    sql.run(
        """
        create role manager login createrole; create role copier login replication;
        create table hidden (id int primary key); alter table hidden enable row level security;
        create publication hidden for table hidden
        """);
    try (PublisherSession manager = PublisherSession.open(url("manager"))) {
      for (String refused :
          List.of(
              "select pg_create_logical_replication_slot('x', 'pgoutput')",
              "select pg_drop_replication_slot('x')",
              "select * from " + changes("peek", "x", "null, null"),
              "create role x replication",
              "alter role manager replication",
              "alter role copier password 'known'")) {
        assertThatThrownBy(() -> manager.run(refused)).as(refused).hasMessageStartingWith("42501");
      }
    }
    assertThatThrownBy(() -> PublisherSession.replication(url("manager")))
        .hasMessageContaining("must be superuser or replication role");

    try (PublisherSession copier = PublisherSession.replication(url("copier"))) {
      copier.run("CREATE_REPLICATION_SLOT copier LOGICAL pgoutput NOEXPORT_SNAPSHOT");
      assertThatThrownBy(() -> copier.run("select * from hidden")).hasMessageStartingWith("42501");
    }
    sql.run("insert into hidden values (1)");
    try (SlotReader reader = new SlotReader(url("copier"), "copier", "hidden")) {
      assertThat(reader.next().changes()).containsExactly("I hidden N(1)");
      sql.run("alter role copier noreplication");
      assertThatThrownBy(reader::next).hasMessageContaining("replication role");
    }
  }

  @Test
  void messagesReachOnlyTheClientsThatAskForThem() {
    create("told");
    String position = sql.one("select pg_logical_emit_message(false, 'beat', 'a')");
    sql.run(
        "select pg_logical_emit_message(true, 'outbox', 'b')",
        "begin; select pg_logical_emit_message(true, 'outbox', 'lost'); rollback");
    String read =
        "select chr(get_byte(data, 0)), xid::text = '0', lsn = '%s' from pg_logical_slot_%s_binary_changes("
            + "'told', null, %s, 'proto_version', '1', 'publication_names', 'p', 'messages', '%s')";

    assertThat(sql.run(read.formatted(position, "peek", null, false))).isEmpty();
    assertThat(sql.run(read.formatted(position, "get", 1, true))).containsExactly("M,t,t");
    assertThat(sql.run(read.formatted(position, "get", null, true)))
        .containsExactly("B,f,f", "M,f,f", "C,f,f");
    sql.run("select pg_drop_replication_slot('told')");
  }
}
