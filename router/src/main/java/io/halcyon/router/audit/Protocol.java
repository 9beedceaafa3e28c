package io.halcyon.router.audit;

/// How an action reaches the router.
public enum Protocol {
  POSTGRES,
  GRPC,
  CONSOLE,
  /// A job or a scheduled run, on behalf of the role that submitted it.
  JOB
}
