/// `halcyon cert`: a cluster's own certificate authority, and the certificates that it issues.
@NullMarked
package io.halcyon.cli.certificate;

import org.jspecify.annotations.NullMarked;
