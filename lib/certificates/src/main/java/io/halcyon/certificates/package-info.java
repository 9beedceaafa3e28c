/// Creates a cluster's certificate authority (CA) and issues certificates to nodes, routers and
/// clients.
///
/// This is the only package that may import BouncyCastle. Servers do not need it, because they read
/// PEM files with the JDK (`rpc.tls`). Start reading at {@link
/// io.halcyon.certificates.CertificateAuthority}.
@NullMarked
package io.halcyon.certificates;

import org.jspecify.annotations.NullMarked;
