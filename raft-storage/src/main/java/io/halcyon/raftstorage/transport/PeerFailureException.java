package io.halcyon.raftstorage.transport;

import java.io.IOException;

/// Wraps a {@link PeerFailure} for callers that expect exceptions.
public final class PeerFailureException extends IOException {
  private static final long serialVersionUID = 1L;
  private final transient PeerFailure failure;

  public PeerFailureException(PeerFailure failure) {
    super(failure.toString());
    this.failure = failure;
  }

  public PeerFailure failure() {
    return failure;
  }
}
