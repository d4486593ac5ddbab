// The reply of `GET /v1/invitation`.

/// What a new node needs in order to join this chain.
public struct InvitationDocument: Codable, Sendable {
  /// The text for `novation init --join`.
  public var invitation: String
  /// A short hash of the invitation. `novation init --join` prints the same.
  public var fingerprint: String
  public var chainId: HashText
  /// Of the block that the new node's ledger must contain: the last one that this node has stored.
  public var height: UInt64
  public var block: HashText
  public var blockTime: TimeText
  public var expires: TimeText
  /// What the inviting operator should check before passing it on.
  public var warnings: [String]

  public init(
    invitation: String, fingerprint: String, chainId: HashText, height: UInt64, block: HashText, blockTime: TimeText,
    expires: TimeText, warnings: [String]
  ) {
    self.invitation = invitation
    self.fingerprint = fingerprint
    self.chainId = chainId
    self.height = height
    self.block = block
    self.blockTime = blockTime
    self.expires = expires
    self.warnings = warnings
  }
}
