package io.halcyon.sql.engine.subscription;

import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.subscription.ConnectionString;
import io.halcyon.sql.subscription.Source;
import io.halcyon.sql.subscription.Watchdog;
import java.util.function.Consumer;

/// Connects this process to the sources of subscriptions. Thread-safe.
public final class Sources {
  private volatile Source.Factory factory = Source.Factory.NONE;

  /// Sets how connections are made. Called before the first statement.
  public void use(Source.Factory newFactory) {
    factory = newFactory;
  }

  /// Runs work on a new connection to a subscription's source.
  ///
  /// @param watchdog ends the connection when it fires
  public void with(SubscriptionDescriptor subscription, Watchdog watchdog, Consumer<Source> work) {
    ConnectionString connection = ConnectionString.parse(subscription.connection());
    try (Source source = factory.create(connection, subscription.name())) {
      watchdog.onFired(source::close);
      source.connect();
      work.accept(source);
    }
  }
}
