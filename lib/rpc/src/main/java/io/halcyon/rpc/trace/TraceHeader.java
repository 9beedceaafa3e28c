package io.halcyon.rpc.trace;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// W3C's `traceparent` in gRPC metadata. Stateless.
public final class TraceHeader {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
  private static final Pattern FORM = Pattern.compile("00-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}");

  private TraceHeader() {}

  /// Returns the header if it is well-formed, else an empty text.
  public static String checked(@Nullable String header) {
    return header != null && !header.isEmpty() && FORM.matcher(header).matches() ? header : "";
  }

  /// Returns a call's header; empty if it has none.
  public static String of(Metadata headers) {
    return checked(headers.get(KEY));
  }

  /// Returns a channel whose calls carry a header, unless that is empty.
  public static Channel attach(Channel channel, String traceparent) {
    if (traceparent.isEmpty()) {
      return channel;
    }
    Metadata headers = new Metadata();
    headers.put(KEY, traceparent);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
