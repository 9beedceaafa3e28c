package io.halcyon.bench.tpcc;

import java.math.BigDecimal;
import java.sql.SQLException;

/// Records a customer's payment at a district (clause 2.5).
record Payment(int warehouse, int district, Customer customer, BigDecimal amount)
    implements Transaction {
  static Payment generate(Generator random, int warehouse) {
    int district = random.district();
    Customer customer =
        random.percent(85)
            ? Customer.generate(random, warehouse, district)
            : Customer.generate(random, random.remoteWarehouse(warehouse), random.district());
    return new Payment(warehouse, district, customer, random.decimal(100, 500_000, 2));
  }

  @Override
  public boolean run(Session session) throws SQLException {
    Session.Row ofWarehouse =
        session.one(
            """
            UPDATE warehouse SET w_ytd = w_ytd + ? WHERE w_id = ?
            RETURNING w_name, w_street_1, w_street_2, w_city, w_state, w_zip
            """,
            amount,
            warehouse);
    Session.Row ofDistrict =
        session.one(
            """
            UPDATE district SET d_ytd = d_ytd + ? WHERE d_w_id = ? AND d_id = ?
            RETURNING d_name, d_street_1, d_street_2, d_city, d_state, d_zip
            """,
            amount,
            warehouse,
            district);
    int id = customer.find(session);
    String note =
        "%s %s %s %s %s %s "
            .formatted(id, customer.district(), customer.warehouse(), district, warehouse, amount);
    session.one(
        """
        UPDATE customer
        SET c_balance = c_balance - ?, c_ytd_payment = c_ytd_payment + ?,
          c_payment_cnt = c_payment_cnt + 1,
          c_data = CASE WHEN c_credit = 'BC' THEN left(? || c_data, 500) ELSE c_data END
        WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?
        RETURNING c_first, c_middle, c_last, c_street_1, c_street_2, c_city, c_state, c_zip,
          c_phone, c_since, c_credit, c_credit_lim, c_discount, c_balance,
          CASE WHEN c_credit = 'BC' THEN left(c_data, 200) END
        """,
        amount,
        amount,
        note,
        customer.warehouse(),
        customer.district(),
        id);
    session.execute(
        "INSERT INTO history VALUES (?, ?, ?, ?, ?, localtimestamp, ?, ?)",
        customer.warehouse(),
        customer.district(),
        id,
        warehouse,
        district,
        amount,
        ofWarehouse.text(0) + "    " + ofDistrict.text(0));
    return true;
  }
}
