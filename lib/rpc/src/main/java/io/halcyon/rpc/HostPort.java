package io.halcyon.rpc;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/// A server's address. Its text is `host:port`, with an IPv6 address in brackets: `[::1]:7400`.
///
/// @param host a name or an IP address; an IPv6 address is kept without brackets, in the canonical
///   form of RFC 5952, so that equal addresses have equal texts
public record HostPort(String host, int port) {
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
  private static final int PORT_MAX = 65_535;

  public HostPort {
    host = canonicalHost(host);
  }

  /// Parses an address without resolving it. An IPv6 address without brackets is accepted too,
  /// because nodes before 0.3.0 advertised it so; its last group is the port.
  ///
  /// @throws IllegalArgumentException if the text is no address
  public static HostPort parse(String address) {
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, Math.max(0, colon));
    String port = address.substring(colon + 1);
    boolean looksLikeIpv6 = host.contains(":") || host.contains("[") || host.contains("]");
    if (host.isEmpty()
        || (looksLikeIpv6 && !NetUtil.isValidIpV6Address(host))
        || !PORT.matcher(port).matches()
        || Integer.parseInt(port) > PORT_MAX) {
      throw new IllegalArgumentException(
          "address must be host:port: "
              + address
              + (looksLikeIpv6 ? " (for IPv6, as in [::1]:7400)" : ""));
    }
    return new HostPort(host, Integer.parseInt(port));
  }

  /// Returns an IPv6 address in canonical form without brackets, and any other host as it is.
  public static String canonicalHost(String host) {
    if (!NetUtil.isValidIpV6Address(host)) {
      return host;
    }
    String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    int zone = bare.contains("%") ? bare.indexOf('%') : bare.length();
    InetAddress ip = NetUtil.createInetAddressFromIpAddressString(bare.substring(0, zone));
    return ip == null ? bare : NetUtil.toAddressString(ip) + bare.substring(zone);
  }

  /// Returns the socket address, without asking DNS.
  public InetSocketAddress unresolved() {
    return InetSocketAddress.createUnresolved(host, port);
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
