/// Makes certificates: a cluster's own authority, and what it issues to nodes, routers and clients.
///
/// The only package that may import BouncyCastle. Servers do not need it: they read PEM files with
/// the JDK (`rpc.tls`). Start reading at {@link io.halcyon.certificates.CertificateAuthority}.
@NullMarked
package io.halcyon.certificates;

import org.jspecify.annotations.NullMarked;
