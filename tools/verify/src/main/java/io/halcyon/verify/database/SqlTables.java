package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.runTranslated;
import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.core.failure.SqlState;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Accesses the workloads' tables through SQL.
final class SqlTables implements Tables {
  private static final List<String> ISOLATIONS =
      List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED");

  /// Gives each of three shards about as many rows as one piece of its scan cache holds.
  private static final int PADDING_ROWS = 3_000;

  private static final List<String> CHANGES =
      List.of(
          "CREATE INDEX IF NOT EXISTS member_by_team ON @member (team)",
          "DROP INDEX IF EXISTS @member_by_team",
          "ALTER TABLE @member ADD COLUMN IF NOT EXISTS note text NOT NULL DEFAULT 'none'",
          "ALTER TABLE @member DROP COLUMN IF EXISTS note",
          "ALTER TABLE @member ALTER COLUMN score TYPE bigint",
          "ALTER TABLE @member ALTER COLUMN score TYPE integer");

  private static final List<String> SHADOW =
      List.of(
          "CREATE INDEX IF NOT EXISTS shadow_by_terms ON @shadow USING gin (terms)",
          """
          CREATE OR REPLACE FUNCTION @follow() RETURNS trigger LANGUAGE plpgsql AS $$
          DECLARE
            now bigint[] := ARRAY[NEW.score, -1 - NEW.badge];
          BEGIN
            CASE TG_OP
              WHEN 'INSERT' THEN INSERT INTO @shadow VALUES (NEW.id, now);
              WHEN 'UPDATE' THEN UPDATE @shadow SET terms = now WHERE id = NEW.id;
              ELSE DELETE FROM @shadow WHERE id = OLD.id;
            END CASE;
            RETURN NULL;
          END $$\
          """,
          """
          CREATE OR REPLACE TRIGGER follow AFTER INSERT OR UPDATE OR DELETE ON @member
          FOR EACH ROW EXECUTE FUNCTION @follow()\
          """);

  private final SqlClient sql;
  private final SqlSchema schema;
  private final SchemaChangeJobs schemaChanges;

  SqlTables(SqlClient sql, SqlSchema schema) {
    this.sql = sql;
    this.schema = schema;
    this.schemaChanges = new SchemaChangeJobs(sql, schema);
  }

  @Override
  public void create() {
    runTranslated(() -> schema.create(sql));
    if (schema.pinned()) {
      new PinnedPairs(sql, schema).create();
    }
  }

  private long update(String statement, Object... parameters) {
    return translated(() -> sql.update(schema.in(statement), parameters));
  }

  @Override
  public void offer(long element) {
    update("INSERT INTO @queue VALUES ($1)", element);
  }

  @Override
  public void take(int most, boolean skipping, Consumer<List<Long>> taking) {
    translated(() ->
        sql.transact(session -> {
          String first = "SELECT element FROM @queue ORDER BY element LIMIT $1 FOR UPDATE";
          String skip = skipping ? " SKIP LOCKED" : "";
          List<Long> elements = ids(session.query(schema.in(first + skip), most));
          taking.accept(elements);
          if (!elements.isEmpty()) {
            String list = elements.stream().map(String::valueOf).collect(Collectors.joining(","));
            session.update(schema.in("DELETE FROM @queue WHERE element IN (" + list + ")"));
          }
          return true;
        }));
  }

  private static List<Long> ids(List<SqlRow> rows) {
    return rows.stream().map(row -> row.getLong(0)).toList();
  }

  @Override
  public long next() {
    return translated(
        () -> sql.query(schema.in("SELECT nextval('@numbers')")).getFirst().getLong(0));
  }

  @Override
  public Ledger ledger() {
    return new SqlLedger(sql, schema);
  }

  @Override
  public BulkCounter bulkCounter() {
    return new SqlBulkCounter(sql, schema);
  }

  @Override
  public Deposits deposits() {
    return new SqlDeposits(sql, schema);
  }

  @Override
  public BulkCounter staleCounter(Duration bound) {
    return new SqlStaleCounter(sql, schema, bound);
  }

  @Override
  public BulkCounter cachedCounter(int database) {
    return new SqlCachedCounter(sql, schema, database);
  }

  @Override
  public boolean mayCreateDatabases() {
    String lacks =
        "SELECT FROM pg_roles WHERE rolname = current_user AND NOT (rolsuper OR rolcreatedb)";
    return translated(() -> sql.query(lacks)).isEmpty();
  }

  @Override
  public boolean addTeam(long team) {
    return update("INSERT INTO @team VALUES ($1) ON CONFLICT DO NOTHING", team) > 0;
  }

  @Override
  public boolean removeTeam(long team) {
    return allowed(SqlState.FOREIGN_KEY_VIOLATION, "DELETE FROM @team WHERE id = $1", team);
  }

  @Override
  public boolean put(Member member) {
    return allowed(
        SqlState.UNIQUE_VIOLATION + SqlState.FOREIGN_KEY_VIOLATION,
        """
        INSERT INTO @member (id, badge, team, score) VALUES ($1, $2, $3, $4)
        ON CONFLICT (id) DO UPDATE SET badge = excluded.badge, team = excluded.team,
        score = excluded.score\
        """,
        member.id(),
        member.badge(),
        member.team(),
        member.score());
  }

  /// @param refusals the SQLSTATEs of the expected constraint violations
  private boolean allowed(String refusals, String statement, Object... parameters) {
    return allowed(refusals, () -> sql.update(schema.in(statement), parameters));
  }

  private static boolean allowed(String refusals, Runnable change) {
    return translated(() -> {
      try {
        change.run();
        return true;
      } catch (SqlException e) {
        if (refusals.contains(e.sqlState())) {
          return false;
        }
        throw e;
      }
    });
  }

  @Override
  public void removeMember(long id) {
    update("DELETE FROM @member WHERE id = $1", id);
  }

  @Override
  public Seen read(long score, boolean shadowed) {
    String scored = shadowed ? "@shadow WHERE $1 = ANY (terms)" : "@member WHERE score = $1";
    return translated(() -> sql.transact(session -> read(session, score, scored)));
  }

  private Seen read(SqlSession session, long score, String scored) {
    List<Member> members =
        session.query(schema.in("SELECT id, badge, team, score FROM @member")).stream()
            .map(row -> new Member(row.getLong(0), row.getLong(1), row.getLong(2), row.getLong(3)))
            .toList();
    return new Seen(
        members,
        ids(session.query(schema.in("SELECT id FROM @team"))),
        ids(session.query(schema.in("SELECT id FROM " + scored), score)));
  }

  @Override
  public void shadow() {
    runTranslated(
        () -> schema.createTable(sql, "shadow", "(id bigint PRIMARY KEY, terms bigint[])"));
    SHADOW.forEach(this::update);
  }

  @Override
  public void openRooms() {
    String columns =
        "(room bigint, hours int8range, EXCLUDE USING gist (room WITH =, hours WITH &&))";
    runTranslated(() -> schema.createTable(sql, "booking", columns));
  }

  @Override
  public void book(Booking booking, int choice) {
    var _ =
        allowed(
            SqlState.EXCLUSION_VIOLATION,
            () -> {
              try (SqlSession session = sql.open()) {
                session.update(
                    "BEGIN ISOLATION LEVEL " + ISOLATIONS.get(choice % ISOLATIONS.size()));
                session.update(
                    schema.in("INSERT INTO @booking VALUES ($1, int8range($2, $3))"),
                    booking.room(),
                    booking.from(),
                    booking.until());
                session.update("COMMIT");
              }
            });
  }

  @Override
  public List<Booking> vacate(long room) {
    String delete =
        schema.in("DELETE FROM @booking WHERE room = $1 RETURNING lower(hours), upper(hours)");
    return translated(() -> sql.query(delete, room)).stream()
        .map(row -> new Booking(room, row.getLong(0), row.getLong(1)))
        .toList();
  }

  @Override
  public void alter(int choice) {
    update(CHANGES.get(choice % CHANGES.size()));
  }

  @Override
  public void fill() {
    schemaChanges.fill();
  }

  @Override
  public void pad(String prefix) {
    update(
        """
        INSERT INTO @pair SELECT $1::text || '~' || i, '' FROM generate_series(1, $2::integer) i
        ON CONFLICT DO NOTHING\
        """,
        prefix,
        PADDING_ROWS);
  }

  @Override
  public void runSchemaChangeJob(int choice) {
    schemaChanges.change(choice);
  }

  @Override
  public void inspect() {
    schemaChanges.inspect();
  }
}
