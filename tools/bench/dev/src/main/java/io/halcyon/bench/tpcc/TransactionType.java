package io.halcyon.bench.tpcc;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// The five transactions, with their share of the mix (clause 5.2.4.2) and their wait times
/// (5.2.5.7).
enum TransactionType {
  NEW_ORDER(10, 18, 12),
  PAYMENT(10, 3, 12),
  ORDER_STATUS(1, 2, 10),
  DELIVERY(1, 2, 5),
  STOCK_LEVEL(1, 2, 5);

  private final int cards;
  private final Duration keyingTime;
  private final Duration meanThinkTime;

  TransactionType(int cards, int keyingSeconds, int thinkSeconds) {
    this.cards = cards;
    this.keyingTime = Duration.ofSeconds(keyingSeconds);
    this.meanThinkTime = Duration.ofSeconds(thinkSeconds);
  }

  /// Returns the deck of 23 cards that a terminal shuffles and works through.
  static List<TransactionType> deck() {
    return Arrays.stream(values())
        .flatMap(type -> Collections.nCopies(type.cards, type).stream())
        .toList();
  }

  Duration keyingTime() {
    return keyingTime;
  }

  Duration meanThinkTime() {
    return meanThinkTime;
  }

  String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Generates the input at a terminal of a warehouse and district.
  Transaction generate(Generator random, int warehouse, int district) {
    return switch (this) {
      case NEW_ORDER -> NewOrder.generate(random, warehouse);
      case PAYMENT -> Payment.generate(random, warehouse);
      case ORDER_STATUS -> new OrderStatus(Customer.generate(random, warehouse, random.district()));
      case DELIVERY -> new Delivery(warehouse, random.uniform(1, 10));
      case STOCK_LEVEL -> new StockLevel(warehouse, district, random.uniform(10, 20));
    };
  }
}
