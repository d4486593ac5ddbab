// The member of `/v1/status` about key shares.

/// The `shares` member of `/v1/status`.
public struct SharesDocument: Codable, Sendable {
  /// held | missing; null for a node that needs no share.
  @Nullable public var own: String?
  /// Validators known to hold a share now, this one included; null where this node cannot tell.
  @Nullable public var holders: Int?
  @Nullable public var threshold: Int?
  /// The committee could have a spare holder, and has none.
  public var noSpare: Bool
  /// Since the newest certificate reached this node, or since its start; null without a group key.
  @Nullable public var certificateAgeSeconds: Int64?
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
