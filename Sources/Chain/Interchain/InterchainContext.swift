// What swaps, links and shards know of their own network beyond the clearing house.

@_exported public import ChainModel
public import Primitives
public import Sodium

public struct InterchainContext: Sendable {
  /// This network's group key; nil until its validators have made one.
  public var groupKey: PublicKey?
  public var scheme: SignatureScheme
  /// Block time, less whatever exceeded two seconds between two blocks. A halt therefore uses up no deadline.
  public var runningTime: Timestamp
  /// RESUME-3: this is the first block since the network resumed under a new genesis.
  public var hasResumed: Bool

  public init(groupKey: PublicKey?, scheme: SignatureScheme, runningTime: Timestamp, hasResumed: Bool = false) {
    self.groupKey = groupKey
    self.scheme = scheme
    self.runningTime = runningTime
    self.hasResumed = hasResumed
  }
}
