package io.halcyon.raftstorage.transport;

/// Receives the parts of decoded frames, on the connection's event loop.
interface FrameSink {
  /// Returns the largest acceptable frame at this stage of the connection.
  int frameBytesMax();

  /// Begins a frame.
  ///
  /// @return false to skip the frame's content
  boolean begin(byte flags, long hlc, int messageBytes);

  /// @return false if the message violates the protocol, which closes the connection
  boolean message(MessageKind kind, int service, long id, byte[] body);

  /// Ends a frame that was not skipped.
  void end(byte flags);
}
