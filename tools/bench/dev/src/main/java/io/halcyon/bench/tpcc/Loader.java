package io.halcyon.bench.tpcc;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Creates the tables and their initial population (clause 4.3.3), with one COPY for each table.
final class Loader {
  private static final String NULL = "\\N";
  private static final int FIRST_PAYMENT = 10;

  private interface DistrictRows {
    Stream<String> of(int warehouse, int district);
  }

  private final Session session;
  private final Scale scale;
  private final long seed;
  private final Generator random;
  private final Instant now = Instant.now();

  Loader(Session session, Scale scale, long seed) {
    this.session = session;
    this.scale = scale;
    this.seed = seed;
    this.random = new Generator(seed, scale);
  }

  void load() throws SQLException, IOException {
    session.execute(Schema.TABLES);
    session.commit();
    copy("item", numbers(scale.items()).map(this::item));
    copy("warehouse", numbers(scale.warehouses()).map(this::warehouse));
    copy(
        "stock",
        numbers(scale.warehouses()).flatMap(w -> numbers(scale.items()).map(i -> stock(w, i))));
    copyByDistrict("district", (w, d) -> Stream.of(district(w, d)));
    copyByDistrict("customer", (w, d) -> numbers(scale.customers()).map(c -> customer(w, d, c)));
    copyByDistrict(
        "history",
        (w, d) ->
            numbers(scale.customers())
                .map(c -> row(w, d, c, w, d, now, FIRST_PAYMENT, random.text(12, 24))));
    copyByDistrict("orders", this::orders);
    copyByDistrict("order_line", this::orderLines);
    copyByDistrict(
        "new_order",
        (w, d) -> numbers(scale.customers()).skip(scale.delivered()).map(o -> row(w, d, o)));
    session.execute(Schema.INDEXES);
    session.commit();
  }

  private String item(int id) {
    return row(
        id,
        random.uniform(1, 10_000),
        random.text(14, 24),
        random.decimal(100, 10_000, 2),
        random.itemData());
  }

  private String warehouse(int id) {
    return row(
        id,
        random.text(6, 10),
        address(),
        random.decimal(0, 2_000, 4),
        FIRST_PAYMENT * scale.customers() * Scale.DISTRICTS);
  }

  private String stock(int warehouse, int item) {
    String districtInfo = row(numbers(Scale.DISTRICTS).map(_ -> random.text(24, 24)).toArray());
    return row(warehouse, item, random.uniform(10, 100), districtInfo, 0, 0, 0, random.itemData());
  }

  private String district(int warehouse, int id) {
    return row(
        warehouse,
        id,
        random.text(6, 10),
        address(),
        random.decimal(0, 2_000, 4),
        FIRST_PAYMENT * scale.customers(),
        scale.customers() + 1);
  }

  private String customer(int warehouse, int district, int id) {
    String name = row(random.text(8, 16), "OE", random.lastNameToLoad(id));
    String credit = row(random.percent(10) ? "BC" : "GC", 50_000, random.decimal(0, 5_000, 4));
    String account = row(-FIRST_PAYMENT, FIRST_PAYMENT, 1, 0);
    return row(
        warehouse,
        district,
        id,
        name,
        address(),
        random.digits(16),
        now,
        credit,
        account,
        random.text(300, 500));
  }

  private Stream<String> orders(int warehouse, int district) {
    List<Integer> customers = random.shuffled(numbers(scale.customers()).toList());
    List<Integer> lines = lineCounts(warehouse, district);
    return numbers(scale.customers())
        .map(id ->
            row(
                warehouse,
                district,
                id,
                customers.get(id - 1),
                now,
                id <= scale.delivered() ? random.uniform(1, 10) : NULL,
                lines.get(id - 1),
                1));
  }

  private Stream<String> orderLines(int warehouse, int district) {
    List<Integer> lines = lineCounts(warehouse, district);
    return numbers(scale.customers())
        .flatMap(order ->
            numbers(lines.get(order - 1))
                .map(number -> orderLine(warehouse, district, order, number)));
  }

  private String orderLine(int warehouse, int district, int order, int number) {
    boolean delivered = order <= scale.delivered();
    return row(
        warehouse,
        district,
        order,
        number,
        random.uniform(1, scale.items()),
        warehouse,
        delivered ? now : NULL,
        5,
        delivered ? BigDecimal.ZERO : random.decimal(1, 999_999, 2),
        random.text(24, 24));
  }

  /// Returns the same counts at each call, because orders and their lines are loaded separately.
  private List<Integer> lineCounts(int warehouse, int district) {
    Generator own = new Generator(seed - (long) warehouse * Scale.DISTRICTS - district, scale);
    return numbers(scale.customers()).map(_ -> own.uniform(5, 15)).toList();
  }

  private String address() {
    return row(random.address().toArray());
  }

  private void copyByDistrict(String table, DistrictRows rows) throws SQLException, IOException {
    copy(
        table,
        numbers(scale.warehouses())
            .flatMap(w -> numbers(Scale.DISTRICTS).flatMap(d -> rows.of(w, d))));
  }

  private void copy(String table, Stream<String> rows) throws SQLException, IOException {
    // Both systems load faster into a table that the same transaction has truncated.
    session.execute("TRUNCATE " + table);
    try (OutputStream out = session.copyInto(table)) {
      for (var each = rows.iterator(); each.hasNext(); ) {
        out.write((each.next() + "\n").getBytes(StandardCharsets.UTF_8));
      }
    }
    session.commit();
    session.execute("ANALYZE " + table);
    session.commit();
  }

  private static Stream<Integer> numbers(int count) {
    return IntStream.rangeClosed(1, count).boxed();
  }

  private static String row(Object... values) {
    return Arrays.stream(values).map(Object::toString).collect(Collectors.joining("\t"));
  }
}
