package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Stores key-value pairs as rows, so that the key-value workloads can also run over SQL.
final class SqlPairs implements Session {
  private static final String PUT =
      "INSERT INTO %s VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET v = excluded.v";

  /// How the rows of several keys are found. A single key is always looked up by primary key.
  enum Lookup {
    BY_KEY,
    BY_SCAN
  }

  private final SqlClient sql;
  private final SqlSchema schema;
  private final Lookup lookup;
  private final Rows single;
  private final Function<String, Follower> followers;

  SqlPairs(SqlClient sql, SqlSchema schema, Lookup lookup, Function<String, Follower> followers) {
    this.followers = followers;
    this.sql = sql;
    this.schema = schema;
    this.lookup = lookup;
    this.single = new Rows(schema, lookup, sql::query);
  }

  @Override
  public @Nullable String get(String key) {
    return translated(() -> single.getAll(List.of(key))).getFirst();
  }

  @Override
  public List<@Nullable String> getAll(List<String> keys) {
    return translated(() -> single.getAll(keys));
  }

  @Override
  public Map<String, String> scan(String prefix) {
    return translated(() -> single.scan(prefix));
  }

  /// @param statement has `%s` for the table
  /// @param parameters begin with the key
  private long update(String statement, String... parameters) {
    String text = statement.formatted(schema.pairTable(parameters[0]));
    return translated(() -> sql.update(text, (Object[]) parameters));
  }

  @Override
  public void put(String key, String value) {
    update(PUT, key, value);
  }

  @Override
  public boolean delete(String key) {
    return update("DELETE FROM %s WHERE k = $1", key) > 0;
  }

  @Override
  public boolean compareAndSet(String key, @Nullable String expected, String value) {
    long rows =
        expected == null
            ? update("INSERT INTO %s VALUES ($1, $2) ON CONFLICT DO NOTHING", key, value)
            : update("UPDATE %s SET v = $3 WHERE k = $1 AND v = $2", key, expected, value);
    return rows > 0;
  }

  @Override
  public long increment(String key, long delta) {
    String statement =
        """
        INSERT INTO %s AS pair VALUES ($1, $2)
        ON CONFLICT (k) DO UPDATE SET v = (pair.v::bigint + excluded.v::bigint)::text RETURNING v\
        """
            .formatted(schema.pairTable(key));
    String added = Long.toString(delta);
    return translated(() -> sql.query(statement, key, added)).getFirst().getLong(0);
  }

  @Override
  public <T> T transact(Function<Txn, T> body) {
    // A statement's failure must reach the client, which then retries the transaction.
    return translated(
        () -> sql.transact(session -> body.apply(new Statements(session, schema, lookup))));
  }

  @Override
  public OpenTxn begin() {
    return translated(() -> {
      SqlSession session = sql.open();
      session.update("BEGIN");
      return new Open(session, new Statements(session, schema, lookup));
    });
  }

  @Override
  public Follower follow(String prefix) {
    return followers.apply(prefix);
  }

  @Override
  public Tables tables() {
    return new SqlTables(sql, schema);
  }

  /// Reads rows through the given query function.
  private record Rows(
      SqlSchema schema, Lookup lookup, BiFunction<String, Object[], List<SqlRow>> query) {
    /// Reads the tables in one statement, and so from one snapshot.
    private Map<String, String> pairs(
        List<String> tables, String condition, String end, Object... parameters) {
      Map<String, String> pairs = new LinkedHashMap<>();
      String statement =
          tables.stream()
              .map(table -> "SELECT k, v FROM " + table + " WHERE " + condition)
              .collect(Collectors.joining(" UNION ALL ", "", end));
      query
          .apply(statement, parameters)
          .forEach(row -> pairs.put(text(row.getString(0)), text(row.getString(1))));
      return pairs;
    }

    private static String text(@Nullable String value) {
      return value == null ? "" : value;
    }

    List<@Nullable String> getAll(List<String> keys) {
      return values(keys, pairs(tablesOf(keys), among(keys), "", keys.toArray()));
    }

    /// Takes a statement for each table, because a union cannot lock.
    List<@Nullable String> lock(List<String> keys) {
      Map<String, String> found = new HashMap<>();
      tablesOf(keys)
          .forEach(table ->
              found.putAll(pairs(List.of(table), among(keys), " FOR UPDATE", keys.toArray())));
      return values(keys, found);
    }

    private List<String> tablesOf(List<String> keys) {
      return keys.stream().map(schema::pairTable).distinct().sorted().toList();
    }

    private String among(List<String> keys) {
      List<String> places = new ArrayList<>();
      keys.forEach(_ -> places.add("$" + (places.size() + 1)));
      String searched = lookup == Lookup.BY_SCAN && keys.size() > 1 ? "k || ''" : "k";
      return searched + " IN (" + String.join(", ", places) + ")";
    }

    private static List<@Nullable String> values(List<String> keys, Map<String, String> found) {
      List<@Nullable String> values = new ArrayList<>(keys.size());
      keys.forEach(key -> values.add(found.get(key)));
      return Collections.unmodifiableList(values);
    }

    /// Keys are ASCII and contain no tilde.
    Map<String, String> scan(String prefix) {
      return pairs(schema.pairTables(), "k >= $1 AND k < $2", " ORDER BY k", prefix, prefix + "~");
    }
  }

  private record Statements(SqlSession session, SqlSchema schema, Lookup lookup) implements Txn {
    private Rows rows() {
      return new Rows(schema, lookup, session::query);
    }

    @Override
    public @Nullable String get(String key) {
      return rows().getAll(List.of(key)).getFirst();
    }

    @Override
    public List<@Nullable String> getAll(List<String> keys) {
      return rows().getAll(keys);
    }

    @Override
    public Map<String, String> scan(String prefix) {
      return rows().scan(prefix);
    }

    @Override
    public List<@Nullable String> lock(List<String> keys) {
      return rows().lock(keys);
    }

    @Override
    public void put(String key, String value) {
      session.update(PUT.formatted(schema.pairTable(key)), key, value);
    }
  }

  private record Open(SqlSession session, Statements statements) implements OpenTxn {
    @Override
    public @Nullable String get(String key) {
      return translated(() -> statements.getAll(List.of(key))).getFirst();
    }

    @Override
    public List<@Nullable String> getAll(List<String> keys) {
      return translated(() -> statements.getAll(keys));
    }

    @Override
    public Map<String, String> scan(String prefix) {
      return translated(() -> statements.scan(prefix));
    }

    @Override
    public List<@Nullable String> lock(List<String> keys) {
      return translated(() -> statements.lock(keys));
    }

    @Override
    public void put(String key, String value) {
      translated(() -> {
        statements.put(key, value);
        return true;
      });
    }

    @Override
    public void commit() {
      translated(() -> session.update("COMMIT"));
    }

    @Override
    public void close() {
      session.close();
    }
  }

  @Override
  public Locking locks() {
    throw new UnsupportedOperationException("rows have no leases");
  }

  @Override
  public Streams streams() {
    throw new UnsupportedOperationException("rows have no watches");
  }
}
