package io.halcyon.rpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A gRPC name resolver that uses an {@link AddressBook}. gRPC's own resolver would cache a result
/// for 30 s longer than DNS does.
///
/// Owned by the channel's synchronization context.
final class AddressBookResolver extends NameResolver {
  private static final String SCHEME = "halcyon";
  private static final Args.Key<Target> TARGET = Args.Key.create("halcyon-target");

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private record Target(AddressBook book, String host, int port) {}

  private final Target target;
  private final SynchronizationContext context;
  private @Nullable Listener2 listener;
  private Runnable unwatch = () -> {};
  private boolean lookingUp;
  // Counts the node's moves, so that the result of a lookup that began before a move is dropped.
  private int moves;

  private AddressBookResolver(Target target, SynchronizationContext context) {
    this.target = target;
    this.context = context;
  }

  /// Returns the builder of a channel to `host:port`.
  static NettyChannelBuilder channel(HostPort server, AddressBook book) {
    return NettyChannelBuilder.forTarget(SCHEME + ":///node")
        .setNameResolverArg(TARGET, new Target(book, server.host(), server.port()));
  }

  @Override
  public String getServiceAuthority() {
    return new HostPort(target.host(), target.port()).toString();
  }

  @Override
  public void start(Listener2 resultListener) {
    listener = resultListener;
    unwatch = target.book().watch(target.host(), () -> context.execute(this::onMoved));
    // A resolver often starts after a failed connection, so query DNS too.
    refresh();
  }

  /// Publishes only the new address, so that the channel drops its connection, or connection
  /// attempt, to the old one.
  private void onMoved() {
    InetAddress now = target.book().advertised(target.host());
    if (now != null) {
      moves++;
      publish(found(List.of(now)));
    }
  }

  @Override
  public void refresh() {
    if (lookingUp) {
      return;
    }
    lookingUp = true;
    int movesAtStart = moves;
    Threads.start(
        "halcyon-resolve",
        () -> {
          StatusOr<List<EquivalentAddressGroup>> result = lookUp();
          context.execute(() -> {
            lookingUp = false;
            if (movesAtStart == moves) {
              publish(result);
            }
          });
        });
  }

  private StatusOr<List<EquivalentAddressGroup>> lookUp() {
    try {
      return found(target.book().lookUp(target.host()));
    } catch (UnknownHostException e) {
      return StatusOr.fromStatus(
          Status.UNAVAILABLE.withDescription("unknown host " + target.host()).withCause(e));
    }
  }

  private StatusOr<List<EquivalentAddressGroup>> found(List<InetAddress> places) {
    return StatusOr.fromValue(
        places.stream()
            .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, target.port())))
            .toList());
  }

  private void publish(StatusOr<List<EquivalentAddressGroup>> addresses) {
    if (listener != null) {
      var ignored =
          listener.onResult2(ResolutionResult.newBuilder().setAddressesOrError(addresses).build());
    }
  }

  @Override
  public void shutdown() {
    listener = null;
    unwatch.run();
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    public NameResolver newNameResolver(URI ignored, Args args) {
      return new AddressBookResolver(
          Objects.requireNonNull(args.getArg(TARGET)), args.getSynchronizationContext());
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /// Uses the lowest priority, so that this does not become the default for other channels in the
    /// process.
    @Override
    protected int priority() {
      return 0;
    }
  }
}
