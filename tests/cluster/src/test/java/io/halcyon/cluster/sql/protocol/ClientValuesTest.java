package io.halcyon.cluster.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.client.Fence;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.HeldLock;
import io.halcyon.client.KeyRange;
import io.halcyon.client.Lease;
import io.halcyon.client.Program;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlEnum;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.client.Write;
import io.halcyon.client.WriteOptions;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The Java client's NULLs, arrays, enums, batches and asynchronous writes with options.
@Tag("slow")
class ClientValuesTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1).withGrpc();

  private final SqlClient sql = CLUSTER.sql();

  enum Mood implements SqlEnum {
    SAD,
    SO_SO;

    @Override
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private record Reading(int n, Instant takenAt, Mood mood, Optional<Double> value) {}

  @ParameterizedTest
  @CsvSource({
    "-0043-03-15, 0044-03-15, ' BC'",
    "0000-02-29, 0001-02-29, ' BC'",
    "0001-01-01, 0001-01-01, ''",
    "+12345-06-07, 12345-06-07, ''"
  })
  void datesOfEveryEraMeanTheSameInBothDirections(LocalDate date, String day, String era) {
    LocalDateTime local = date.atTime(12, 0, 0, 5_000);
    OffsetDateTime moment = local.atOffset(ZoneOffset.ofHoursMinutes(5, 30));
    SqlRow row =
        sql.with(SqlOptions.DEFAULT.with("TimeZone", "Europe/Amsterdam"))
            .query(
                "SELECT $1, $2, $3, $4, $5, $3 = $6::timestamptz",
                date,
                local,
                moment,
                moment.toInstant(),
                new LocalDate[] {date},
                day + " 06:30:00.000005+00" + era)
            .getFirst();

    assertThat(row.getString(0)).isEqualTo(day + era);
    assertThat(row.getString(1)).isEqualTo(day + " 12:00:00.000005" + era);
    assertThat(row.getBoolean(5)).isTrue();
    assertThat(row.get(0, LocalDate.class)).isEqualTo(date);
    assertThat(row.get(1, LocalDateTime.class)).isEqualTo(local);
    assertThat(row.get(2, OffsetDateTime.class)).isAtSameInstantAs(moment);
    assertThat(row.get(3, Instant.class)).isEqualTo(moment.toInstant());
    assertThat(row.getList(4, LocalDate.class)).containsExactly(date);
  }

  @Test
  void aStreamOfRecordsHoldsTheQueryBackUntilItIsCanceled() {
    List<Reading> readings = new CopyOnWriteArrayList<>();
    CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    sql.async().stream(
            Reading.class,
            "SELECT n, $1 AS taken_at, 'so so' AS mood, NULL::real AS value, repeat('x', 10000)"
                + " FROM generate_series(1, 1000000) n",
            Instant.EPOCH)
        .subscribe(
            new Flow.Subscriber<Reading>() {
              @Override
              public void onSubscribe(Flow.Subscription given) {
                given.request(2);
                subscription.complete(given);
              }

              @Override
              public void onNext(Reading reading) {
                readings.add(reading);
              }

              @Override
              public void onError(Throwable thrown) {}

              @Override
              public void onComplete() {}
            });
    String running =
        "SELECT 1 FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'SELECT n, %'";

    Eventually.holds("two rows arrive", () -> readings.size() == 2);
    assertThat(sql.async().query(running).join()).hasSize(1);
    subscription.join().cancel();
    Eventually.holds("the query ends", () -> sql.query(running).isEmpty());
    assertThat(readings)
        .containsExactly(
            new Reading(1, Instant.EPOCH, Mood.SO_SO, Optional.empty()),
            new Reading(2, Instant.EPOCH, Mood.SO_SO, Optional.empty()));
  }

  @Test
  void nullIsReadWithoutAnException() {
    SqlRow row = sql.query("SELECT NULL::int AS n, 7::bigint AS seven, NULL::int[] AS a").get(0);
    assertThat(row.get("n", Integer.class)).isNull();
    assertThat(row.getOptional("n", long.class)).isEmpty();
    assertThat(row.getList("a", Integer.class)).isNull();
    assertThat(row.getOptional("seven", Integer.class)).hasValue(7);
    assertThatThrownBy(() -> row.getInt("n")).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> row.get("n", Thread.class)).hasMessageContaining("java.lang.Thread");
  }

  @Test
  void arraysAndEnumsComeBackAsTheyWere() {
    sql.update("CREATE TYPE mood AS ENUM ('sad', 'so so')");
    sql.update(
        "CREATE TABLE kinds (t text[], g bigint[], b bytea[], z timestamptz[], m mood, ms mood[], d text)");
    List<?> texts = Arrays.asList("", "NULL", null, "a,b", "{\"\\}", " ü ");
    byte[][] blobs = {{0, -1, '\\', 'a'}, {}};
    Instant[] moments = {Instant.parse("2024-02-29T12:34:56.789Z")};
    sql.update(
        "INSERT INTO kinds VALUES ($1, $2, $3, $4, $5, $6, $7)",
        texts,
        new int[][] {{1, 2}, {3, 4}},
        blobs,
        moments,
        Mood.SO_SO,
        Mood.values(),
        DayOfWeek.MONDAY);

    SqlRow row = sql.query("SELECT * FROM kinds WHERE m = ANY($1)", List.of(Mood.SO_SO)).get(0);
    assertThat(row.getList("t", String.class)).isEqualTo(texts);
    assertThat(row.get("g", long[][].class)).isDeepEqualTo(new long[][] {{1, 2}, {3, 4}});
    assertThat(row.get("b", byte[][].class)).isDeepEqualTo(blobs);
    assertThat(row.get("z", Instant[].class)).containsExactly(moments);
    assertThat(row.get("m", Mood.class)).isEqualTo(Mood.SO_SO);
    assertThat(row.get("ms", Mood[].class)).containsExactly(Mood.SAD, Mood.SO_SO);
    assertThat(row.get("d", DayOfWeek.class)).isEqualTo(DayOfWeek.MONDAY);
    assertThatThrownBy(() -> row.get("m", DayOfWeek.class)).hasMessageContaining("so so");
    assertThatThrownBy(() -> row.get("g", long[].class)).hasMessageContaining("dimensions");
    assertThat(sql.query("SELECT unnest($1)", new long[] {5, 6})).hasSize(2);
    SqlRow odd = sql.query("SELECT '[0:1]={t,NULL}'::bool[]").get(0);
    assertThat(odd.getList(0, Boolean.class)).containsExactly(true, null);
    assertThatThrownBy(() -> odd.get(0, boolean[].class)).hasMessageContaining("element is NULL");
  }

  @Test
  void aBatchIsOneTransactionAndNamesTheExecutionThatFailed() {
    sql.update("CREATE TABLE items (id int PRIMARY KEY, n bigint)");
    String insert = "INSERT INTO items VALUES ($1, $2)";
    List<List<?>> rows = new ArrayList<>();
    for (int id = 0; id < 2_100; id++) {
      rows.add(Arrays.asList(id, id % 3 == 0 ? null : id));
    }
    for (List<?> bad : List.<List<?>>of(List.of(5, 5), List.of("x", 5), List.of(1))) {
      List<List<?>> failing = new ArrayList<>(rows);
      failing.set(1_500, bad);
      assertThat(
              catchThrowableOfType(SqlException.class, () -> sql.batch(insert, failing))
                  .batchIndex())
          .hasValue(1_500);
      assertThat(sql.query("TABLE items")).isEmpty();
    }

    assertThat(sql.batch(insert, rows)).hasSize(2_100).containsOnly(1);
    assertThat(sql.query("SELECT count(n) FROM items").get(0).getLong(0)).isEqualTo(1_400);
    try (SqlSession session = sql.open()) {
      String delete = "DELETE FROM items WHERE id < $1 RETURNING id";
      assertThat(session.batch(delete, List.of(List.of(2), List.of(2L), List.of(5))))
          .containsExactly(2, 0, 3);
      assertThatThrownBy(() -> session.batch(insert, List.of(List.of(1, 1), List.of(9, 9))))
          .hasMessageContaining("23505");
      assertThat(session.transaction()).isEqualTo(SqlSession.Transaction.NONE);
    }
    assertThat(sql.query("TABLE items")).hasSize(2_095);
  }

  @Test
  void asynchronousWritesTakeLeasesAndFences() {
    try (HalcyonClient client = HalcyonClient.connect(CLUSTER.router().process().grpcAddress())) {
      var async = client.async();
      WriteOptions fenced;
      try (Lease lease = client.leases().grant(Duration.ofMinutes(1));
          HeldLock lock = client.locks().lock("values/lock", lease.id())) {
        Fence fence = lock.fence();
        fenced = WriteOptions.DEFAULT.withFence(fence);
        async.put("values/a", "1", fenced.withLease(lease.id())).join();
        async.execute(Program.of(Write.put("values/b", "2")), fenced.withLease(lease.id())).join();
        async.put("values/c", "3", fenced).join();
        assertThat(client.count(KeyRange.prefix("values/"))).isEqualTo(3);
      }
      for (CompletableFuture<?> stale :
          List.of(
              async.put("values/c", "4", fenced),
              async.delete("values/c", fenced),
              async.deleteRange(KeyRange.prefix("values/"), fenced),
              async.execute(Program.of(Write.delete("values/c")), fenced))) {
        assertThatThrownBy(stale::join)
            .cause()
            .isInstanceOfSatisfying(
                HalcyonException.class,
                e -> assertThat(e.failure()).isInstanceOf(Failure.WrongValue.class));
      }
      var left = async.deleteRange(KeyRange.prefix("values/"), WriteOptions.DEFAULT.withPrevious());
      assertThat(left.join().previous()).extracting(entry -> entry.text()).containsExactly("3");
    }
  }
}
