package io.halcyon.router.txn.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.Staleness;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.TxnBegin;
import io.halcyon.proto.v1.TxnIsolation;
import io.halcyon.proto.v1.TxnReadOnly;
import io.halcyon.router.txn.TransactionMetadata;
import io.halcyon.router.txn.Transactions;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Isolation;
import java.nio.charset.StandardCharsets;

/// The validated parameters of a client's request to begin a transaction.
public record BeginParameters(
    CoordinatorConfig settings, Coordinator.Start start, TransactionMetadata metadata) {
  private static final int LABEL_BYTES_MAX = 128;
  private static final TxnReadOnly.SnapshotCase NONE = TxnReadOnly.SnapshotCase.SNAPSHOT_NOT_SET;

  /// @throws HalcyonException if the request is invalid
  static BeginParameters of(TxnBegin begin, Transactions transactions, String client) {
    boolean readOnly = begin.hasReadOnly();
    Isolation requested = isolation(begin.getIsolation());
    // A read-only transaction on one snapshot is serializable without validation. With a snapshot
    // for each statement, it still sees only committed data.
    boolean given = readOnly && begin.getReadOnly().getSnapshotCase() != NONE;
    Isolation used =
        readOnly && (given || requested == Isolation.SERIALIZABLE) ? Isolation.SNAPSHOT : requested;
    Coordinator.Start start =
        new Coordinator.Start(
            begin.hasRequestId()
                ? requestId(begin.getRequestId())
                : transactions.nextPublicRequestId(),
            Transactions.nextCoordinator(),
            // A read-only transaction writes nothing and stores no outcome, so it needs no anchor.
            readOnly || begin.getAnchor().isEmpty() ? null : TxnCommands.key(begin.getAnchor()),
            used,
            readOnly ? readAt(begin.getReadOnly(), transactions) : 0);
    CoordinatorConfig settings =
        transactions
            .config()
            .coordinator(
                requireNonNegative(begin.getLockTimeoutMillis()),
                requireNonNegative(begin.getIdleTimeoutMillis()),
                requireNonNegative(begin.getLifetimeMillis()));
    return new BeginParameters(
        settings,
        start,
        new TransactionMetadata(client, label(begin.getLabel()), requested, readOnly));
  }

  /// @throws HalcyonException if the label is too long
  static String label(String label) {
    if (label.getBytes(StandardCharsets.UTF_8).length > LABEL_BYTES_MAX) {
      throw invalid("a label may have " + LABEL_BYTES_MAX + " bytes");
    }
    return label;
  }

  /// @throws HalcyonException if the id has no creation time
  public static RequestId requestId(io.halcyon.proto.v1.RequestId id) {
    if (id.getCreatedMillis() <= 0) {
      throw invalid("a request id must say when the request was created");
    }
    return new RequestId(id.getSession(), id.getSequence(), id.getCreatedMillis());
  }

  private static Isolation isolation(TxnIsolation isolation) {
    return switch (isolation) {
      case TXN_ISOLATION_UNSPECIFIED, SERIALIZABLE -> Isolation.SERIALIZABLE;
      case SNAPSHOT -> Isolation.SNAPSHOT;
      case READ_COMMITTED -> Isolation.READ_COMMITTED;
      case UNRECOGNIZED -> throw invalid("unknown isolation");
    };
  }

  private static long requireNonNegative(long millis) {
    if (millis < 0) {
      throw invalid("a duration is out of range: " + Long.toUnsignedString(millis));
    }
    return millis;
  }

  /// Returns the historical timestamp to read at; 0 for the present.
  private static long readAt(TxnReadOnly readOnly, Transactions transactions) {
    return switch (readOnly.getSnapshotCase()) {
      case AT_TIMESTAMP -> transactions.checkReadTimestamp(readOnly.getAtTimestamp());
      case MAX_STALENESS_MILLIS ->
          transactions.staleTimestamp(
              Staleness.ageMaxMillis(requireNonNegative(readOnly.getMaxStalenessMillis())));
      case SNAPSHOT_NOT_SET -> 0;
    };
  }

  private static HalcyonException invalid(String detail) {
    return new HalcyonException(new Failure.Invalid(detail));
  }
}
