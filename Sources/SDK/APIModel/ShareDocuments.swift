// The member of `/v1/status` about key shares.

/// Shares of the group key, as this node currently sees them.
public struct SharesDocument: Codable, Sendable {
  /// held or missing; null for a node that needs no share.
  @Nullable public var own: String?
  /// Validators known to hold a share, this one included; null on an observer or a node that is behind.
  @Nullable public var holders: Int?
  /// Number of shares needed for a signature.
  @Nullable public var threshold: Int?
  /// Losing one more holder would stop certificates, or they have already stopped.
  public var noSpare: Bool
  /// Time since this node received its newest certificate, or since it started; null without a group key.
  @Nullable public var certificateAgeSeconds: Int64?
  /// Blocks have become final for 10 s without a certificate.
  public var certificatesStale: Bool

  public init(
    own: String? = nil, holders: Int? = nil, threshold: Int? = nil, noSpare: Bool, certificateAgeSeconds: Int64? = nil,
    certificatesStale: Bool
  ) {
    self.own = own
    self.holders = holders
    self.threshold = threshold
    self.noSpare = noSpare
    self.certificateAgeSeconds = certificateAgeSeconds
    self.certificatesStale = certificatesStale
  }
}
