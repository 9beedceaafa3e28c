package io.halcyon.bench.scaleout;

import static io.halcyon.bench.scaleout.SqlSchemas.BUYERS;
import static io.halcyon.bench.scaleout.SqlSchemas.ITEMS_PER_PURCHASE;
import static io.halcyon.bench.scaleout.SqlSchemas.LARGE_ROWS;
import static io.halcyon.bench.scaleout.SqlSchemas.PURCHASES;
import static io.halcyon.bench.scaleout.SqlSchemas.TENANT_ROWS;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/// The transactions of the SQL suites, on the tables of {@link SqlSchemas}. Each statement checks
/// its number of rows.
enum SqlWorkload {
  POINT(1),
  LINES(0.5),
  PAGE(0.5),
  NEWEST(0.2),
  UPDATE(0.25),
  ORDER(0.05),
  DATABASES(0.5),
  LARGE(0.5);

  /// Those on the small tables of one database.
  static final List<SqlWorkload> SHOP = List.of(POINT, LINES, PAGE, NEWEST, UPDATE, ORDER);

  private static final int PAGE_ROWS = 20;
  private static final String VISIT = "UPDATE buyers SET logins = logins + 1 WHERE id = ?";

  private final double rateFactor;

  SqlWorkload(double rateFactor) {
    this.rateFactor = rateFactor;
  }

  /// Returns its rate as a fraction of the point reads', so that all load a node about equally.
  double rateFactor() {
    return rateFactor;
  }

  /// Returns the placements that it is measured with.
  List<TablePlacement> placements() {
    return this == LARGE ? List.of(TablePlacement.SPREAD) : List.of(TablePlacement.values());
  }

  void run(SqlSession session, RandomGenerator random) throws SQLException {
    switch (this) {
      case POINT -> session.query(1, "SELECT * FROM buyers WHERE id = ?", random.nextInt(BUYERS));
      case LINES ->
          session.query(
              ITEMS_PER_PURCHASE,
              "SELECT * FROM items WHERE purchase_id = ?",
              random.nextInt(PURCHASES));
      case PAGE -> page(session, "purchases", PURCHASES, random);
      case NEWEST ->
          session.query(
              10,
              "SELECT p.id, b.login, r.title FROM purchases p JOIN buyers b ON b.id = p.buyer_id"
                  + " JOIN regions r ON r.id = b.region_id ORDER BY p.created DESC LIMIT 10");
      case UPDATE -> session.change(1, VISIT, random.nextInt(BUYERS));
      case ORDER -> order(session, random.nextInt(BUYERS));
      case DATABASES -> {
        if (random.nextInt(3) == 0) {
          page(session, "accounts", TENANT_ROWS, random);
        } else {
          byKey(session, TENANT_ROWS, random);
        }
      }
      case LARGE -> byKey(session, LARGE_ROWS, random);
    }
  }

  private static void page(SqlSession session, String table, int rows, RandomGenerator random)
      throws SQLException {
    session.query(
        PAGE_ROWS,
        "SELECT * FROM " + table + " WHERE id >= ? ORDER BY id LIMIT " + PAGE_ROWS,
        random.nextInt(rows - PAGE_ROWS));
  }

  private static void byKey(SqlSession session, int rows, RandomGenerator random)
      throws SQLException {
    if (random.nextBoolean()) {
      session.query(1, "SELECT * FROM accounts WHERE id = ?", random.nextInt(rows));
    } else {
      session.change(
          1, "UPDATE accounts SET balance = balance + 1 WHERE id = ?", random.nextInt(rows));
    }
  }

  private static void order(SqlSession session, int buyer) throws SQLException {
    session.transaction(() -> {
      long id = session.query(1, "INSERT INTO purchases (buyer_id) VALUES (?) RETURNING id", buyer);
      session.change(
          3, "INSERT INTO items (purchase_id, product) VALUES (?, 1), (?, 2), (?, 3)", id, id, id);
      session.change(1, VISIT, buyer);
    });
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
