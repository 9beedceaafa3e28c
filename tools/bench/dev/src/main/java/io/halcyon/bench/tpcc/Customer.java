package io.halcyon.bench.tpcc;

import java.sql.SQLException;
import java.util.List;

/// How a transaction selects its customer (clause 2.5.1.2).
sealed interface Customer {
  int warehouse();

  int district();

  /// Returns the customer's ID.
  int find(Session session) throws SQLException;

  static Customer generate(Generator random, int warehouse, int district) {
    return random.percent(60)
        ? new ByName(warehouse, district, random.lastNameToFind())
        : new ById(warehouse, district, random.customer());
  }

  record ById(int warehouse, int district, int id) implements Customer {
    @Override
    public int find(Session session) {
      return id;
    }
  }

  /// The middle one, by first name, of the customers with a last name.
  record ByName(int warehouse, int district, String lastName) implements Customer {
    @Override
    public int find(Session session) throws SQLException {
      List<Session.Row> rows =
          session.execute(
              """
              SELECT c_id FROM customer WHERE c_w_id = ? AND c_d_id = ? AND c_last = ?
              ORDER BY c_first
              """,
              warehouse,
              district,
              lastName);
      if (rows.isEmpty()) {
        throw new SQLException("no customer matches " + this);
      }
      return rows.get((rows.size() - 1) / 2).integer(0);
    }
  }
}
