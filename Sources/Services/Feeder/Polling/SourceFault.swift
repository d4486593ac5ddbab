// Why a quote or an option chain can be missing.

import Platform
package import Primitives

/// Why a source is not used.
package struct SourceFault: Error, Equatable, Sendable {
  /// The label of `novation_feeder_source_dropped_total`.
  package enum Reason: String, CaseIterable, Sendable {
    case unreachable, certificate, timeout, limited, refused, malformed, empty, stale, outlier
  }

  private static let detailScalarsMax: Int = 300

  package let reason: Reason
  /// Safe to print, although it may quote the venue.
  package let detail: String
  /// How long the venue asked to be left alone.
  var retryAfter: Instant?

  package init(_ reason: Reason, _ detail: String, retryAfter: Instant? = nil) {
    self.reason = reason
    self.detail = printable(String(detail.unicodeScalars.prefix(Self.detailScalarsMax)))
    self.retryAfter = retryAfter
  }
}
