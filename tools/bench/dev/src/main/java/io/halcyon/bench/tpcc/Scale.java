package io.halcyon.bench.tpcc;

import java.sql.SQLException;

/// The cardinalities of the database (clause 4.2).
///
/// @param customers of each district, and also its initial orders
record Scale(int warehouses, int customers, int items) {
  static final int DISTRICTS = 10;
  static final int SHRINK_MAX = 300;

  /// @param shrink divides the specified numbers of customers and items
  static Scale of(int warehouses, int shrink) {
    return new Scale(warehouses, 3_000 / shrink, 100_000 / shrink);
  }

  /// Reads the scale of a loaded database.
  static Scale of(Session session) throws SQLException {
    return new Scale(
        session.one("SELECT count(*) FROM warehouse").integer(0),
        session.one("SELECT count(*) FROM customer WHERE c_w_id = 1 AND c_d_id = 1").integer(0),
        session.one("SELECT count(*) FROM item").integer(0));
  }

  /// Returns how many of a district's initial orders are delivered: 2,100 of 3,000.
  int delivered() {
    return customers * 7 / 10;
  }

  /// Returns how many last names there are: 1,000 for 3,000 customers.
  int lastNames() {
    return customers / 3;
  }
}
