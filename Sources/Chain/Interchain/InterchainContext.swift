// What swaps, links and shards know of their own network beyond the clearing house.

@_exported public import ChainModel
public import Primitives
public import Sodium
public import Threshold

public struct InterchainContext: Sendable {
  /// This network's group key; nil until its validators have made one.
  public var groupKey: PublicKey?
  /// Those that have led to it, oldest first.
  public var successions: [ActivatedSuccession]
  public var scheme: SignatureScheme
  /// Block time, less whatever exceeded two seconds between two blocks. A halt therefore uses up no deadline.
  public var runningTime: Timestamp
  /// RESUME-3: this is the first block since the network resumed under a new genesis.
  public var hasResumed: Bool

  public init(
    groupKey: PublicKey?, successions: [ActivatedSuccession] = [], scheme: SignatureScheme, runningTime: Timestamp,
    hasResumed: Bool = false
  ) {
    self.groupKey = groupKey
    self.successions = successions
    self.scheme = scheme
    self.runningTime = runningTime
    self.hasResumed = hasResumed
  }

  /// Whether `key` is this network's group key, or was one.
  func hasHad(_ key: PublicKey) -> Bool { key == groupKey || successions.contains { $0.succession.oldKey == key } }
}
