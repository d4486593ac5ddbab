// What a service tells its node about a duty that depends on it: the body of `POST /v1/duties`.

public struct DutyDocument: Codable, Equatable, Sendable {
  /// SERVICE-3: what a shard's node cannot see of its anchor.
  public struct Anchor: Codable, Equatable, Sendable {
    /// The newest version that is active on the anchor and known to the signer.
    public var protocolVersion: UInt32
    /// The keys with a bond for this shard, in hex.
    public var bonded: [String]

    public init(protocolVersion: UInt32, bonded: [String]) {
      (self.protocolVersion, self.bonded) = (protocolVersion, bonded)
    }
  }

  /// Such as "signer of shard east". A report replaces the last one of its name.
  public var name: String
  /// The oldest block that the service may still ask for.
  public var keepFrom: UInt64?
  /// The height of the shard's last signed checkpoint.
  public var signedHeight: UInt64?
  /// Why the node should not stop now.
  public var obstacle: String?
  public var anchor: Anchor?

  public init(name: String, keepFrom: UInt64? = nil, signedHeight: UInt64? = nil, obstacle: String? = nil) {
    (self.name, self.keepFrom, self.signedHeight, self.obstacle) = (name, keepFrom, signedHeight, obstacle)
  }
}
