package io.halcyon.bench.tpcc;

import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// Enters an order and takes its items from stock (clause 2.4).
record NewOrder(int warehouse, int district, int customer, List<Line> lines)
    implements Transaction {
  record Line(int item, int supplier, int quantity) {}

  static NewOrder generate(Generator random, int warehouse) {
    int count = random.uniform(5, 15);
    boolean invalid = random.percent(1);
    List<Line> lines = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      lines.add(
          new Line(
              invalid && i == count ? random.unusedItem() : random.item(),
              random.percent(1) ? random.remoteWarehouse(warehouse) : warehouse,
              random.uniform(1, 10)));
    }
    // One lock order avoids deadlocks. The unused item has the highest ID, so it stays last.
    lines.sort(Comparator.comparingInt(Line::item).thenComparingInt(Line::supplier));
    return new NewOrder(warehouse, random.district(), random.customer(), List.copyOf(lines));
  }

  @Override
  public boolean run(Session session) throws SQLException {
    int order =
        session
            .one(
                """
                UPDATE district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = ? AND d_id = ?
                RETURNING d_next_o_id - 1, d_tax
                """,
                warehouse,
                district)
            .integer(0);
    session.one("SELECT w_tax FROM warehouse WHERE w_id = ?", warehouse);
    session.one(
        """
        SELECT c_discount, c_last, c_credit FROM customer
        WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?
        """,
        warehouse,
        district,
        customer);
    int allLocal = lines.stream().allMatch(line -> line.supplier() == warehouse) ? 1 : 0;
    session.execute(
        "INSERT INTO orders VALUES (?, ?, ?, ?, localtimestamp, NULL, ?, ?)",
        warehouse,
        district,
        order,
        customer,
        lines.size(),
        allLocal);
    session.execute("INSERT INTO new_order VALUES (?, ?, ?)", warehouse, district, order);
    for (int i = 0; i < lines.size(); i++) {
      Line line = lines.get(i);
      List<Session.Row> item =
          session.execute("SELECT i_price, i_name, i_data FROM item WHERE i_id = ?", line.item());
      if (item.isEmpty()) {
        return false;
      }
      BigDecimal amount = item.getFirst().decimal(0).multiply(BigDecimal.valueOf(line.quantity()));
      String districtInfo = takeFromStock(session, line);
      session.execute(
          "INSERT INTO order_line VALUES (?, ?, ?, ?, ?, ?, NULL, ?, ?, ?)",
          warehouse,
          district,
          order,
          i + 1,
          line.item(),
          line.supplier(),
          line.quantity(),
          amount,
          districtInfo);
    }
    return true;
  }

  private String takeFromStock(Session session, Line line) throws SQLException {
    String update =
        String.format(
            Locale.ROOT,
            """
            UPDATE stock
            SET s_quantity = s_quantity - ? + CASE WHEN s_quantity - ? >= 10 THEN 0 ELSE 91 END,
              s_ytd = s_ytd + ?, s_order_cnt = s_order_cnt + 1, s_remote_cnt = s_remote_cnt + ?
            WHERE s_w_id = ? AND s_i_id = ?
            RETURNING s_dist_%02d, s_quantity, s_data
            """,
            district);
    int quantity = line.quantity();
    int remote = line.supplier() == warehouse ? 0 : 1;
    return session
        .one(update, quantity, quantity, quantity, remote, line.supplier(), line.item())
        .text(0);
  }
}
