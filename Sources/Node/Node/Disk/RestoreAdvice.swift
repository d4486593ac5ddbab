// The commands that replace a damaged ledger, as warnings and `doctor` quote them.

public struct RestoreAdvice: Sendable {
  public let fromBackup: String
  /// Nil if no peer can send the chain.
  public let fromPeers: String?

  public init(_ node: NodeSetup) {
    let (restore, isFetchable) = ("novation restore --config \(node.configurationPath)", node.genesis.isFetchable)
    fromBackup = "`\(restore) --from BACKUP`" + (isFetchable ? "" : ", which drops every later block that no peer has")
    fromPeers = isFetchable ? "`\(restore) --from-peers`" : nil
  }
}
