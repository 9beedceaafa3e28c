package io.halcyon.rpc.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.Clock;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Traces with OpenTelemetry's SDK. One thread exports from a bounded queue, which drops spans when
/// it is full. Nothing is registered globally, so an embedding application keeps its own tracer.
final class OtlpTracing implements Tracing {
  static final int QUEUED_SPANS_MAX = 4_096;

  /// So that one bulk statement does not fill the queue.
  static final int SPANS_PER_REQUEST_MAX = 1_000;

  private static final Clock CLOCK = Clock.getDefault();

  private final SdkTracerProvider provider;
  private final Tracer tracer;

  OtlpTracing(String endpoint, double sampleRatio, String service, String instance) {
    var exporter =
        OtlpHttpSpanExporter.builder()
            .setEndpoint(endpoint)
            .setTimeout(Duration.ofSeconds(5))
            .build();
    this.provider =
        SdkTracerProvider.builder()
            .addResource(
                Resource.builder()
                    .put("service.name", service)
                    .put("service.instance.id", instance)
                    .build())
            .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(sampleRatio)))
            .addSpanProcessor(
                BatchSpanProcessor.builder(exporter)
                    .setMaxQueueSize(QUEUED_SPANS_MAX)
                    .setScheduleDelay(Duration.ofSeconds(1))
                    .build())
            .build();
    this.tracer = provider.get("io.halcyon");
  }

  @Override
  public boolean enabled() {
    return true;
  }

  @Override
  public TraceSpan request(String name, String traceparent) {
    Context parent = parentOf(TraceHeader.checked(traceparent));
    long now = CLOCK.now();
    Span span = start(name, SpanKind.SERVER, parent, now);
    return span.isRecording() ? new Sampled(span, now, new AtomicLong(1)) : TraceSpan.NONE;
  }

  private static Context parentOf(String traceparent) {
    if (traceparent.isEmpty()) {
      return Context.root();
    }
    String[] fields = traceparent.split("-", -1);
    return Context.root()
        .with(
            Span.wrap(
                SpanContext.createFromRemoteParent(
                    fields[1],
                    fields[2],
                    TraceFlags.fromHex(fields[3], 0),
                    TraceState.getDefault())));
  }

  private Span start(String name, SpanKind kind, Context parent, long epochNanos) {
    return tracer
        .spanBuilder(name)
        .setSpanKind(kind)
        .setParent(parent)
        .setStartTimestamp(epochNanos, TimeUnit.NANOSECONDS)
        .startSpan();
  }

  @Override
  public void close() {
    // The exporter's shutdown may wait for a request in flight.
    Thread closing =
        new Thread(() -> provider.shutdown().join(2, TimeUnit.SECONDS), "halcyon-traces-close");
    closing.setDaemon(true);
    closing.start();
    try {
      closing.join(2_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Sampled implements TraceSpan {
    private final Span span;
    private final long startEpochNanos;
    private final AtomicLong spansOfRequest;

    Sampled(Span span, long startEpochNanos, AtomicLong spansOfRequest) {
      this.span = span;
      this.startEpochNanos = startEpochNanos;
      this.spansOfRequest = spansOfRequest;
    }

    @Override
    public boolean sampled() {
      return true;
    }

    @Override
    public TraceSpan call(String name) {
      return child(name, SpanKind.CLIENT, CLOCK.now());
    }

    @Override
    public TraceSpan past(String name, long agoNanos, long durationNanos) {
      long began = CLOCK.now() - agoNanos;
      TraceSpan child = child(name, SpanKind.INTERNAL, Math.max(began, startEpochNanos));
      if (child instanceof Sampled sampled) {
        sampled.span.end(Math.max(began + durationNanos, startEpochNanos), TimeUnit.NANOSECONDS);
      }
      return child;
    }

    private TraceSpan child(String name, SpanKind kind, long epochNanos) {
      if (spansOfRequest.incrementAndGet() > SPANS_PER_REQUEST_MAX) {
        span.setAttribute("halcyon.truncated", true);
        return NONE;
      }
      return new Sampled(
          start(name, kind, Context.root().with(span), epochNanos), epochNanos, spansOfRequest);
    }

    @Override
    public void set(String attribute, String value) {
      span.setAttribute(attribute, value);
    }

    @Override
    public void set(String attribute, long value) {
      span.setAttribute(attribute, value);
    }

    @Override
    public void fail(String type) {
      span.setStatus(StatusCode.ERROR).setAttribute("error.type", type);
    }

    @Override
    public void end() {
      span.end();
    }

    @Override
    public String traceparent() {
      return "00-"
          + span.getSpanContext().getTraceId()
          + "-"
          + span.getSpanContext().getSpanId()
          + "-01";
    }
  }
}
