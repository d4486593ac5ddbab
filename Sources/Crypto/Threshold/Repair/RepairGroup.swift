// A sharing of the group key as share repair sees it, and the helper's side of a repair (SHARE-1, SHARE-2).

public import Primitives
public import Sodium
import Wire

/// Holds no secret. A reference, because it caches interpolated public shares. Used from one thread at a time.
public final class RepairGroup {
  public let keys: GroupKeys
  /// Names the sharing in messages. The epoch would not do: two attempts at a key can have the same one.
  public let hash: Digest
  private let chain: Digest
  private var interpolated: [Participant: PointEncoding] = [:]

  public init(chain: Digest, keys: GroupKeys) {
    self.chain = chain
    self.keys = keys
    hash = keys.hash
  }

  /// Whether `share` is this participant's share.
  public func verify(_ share: borrowing SecretScalar, of participant: Participant) -> Bool {
    verificationShare(of: participant) == share.timesBase()
  }

  /// SHARE-1: the helper's Lagrange-weighted share plus one mask per other helper, encrypted to the requester. The masks
  /// cancel in the sum of all answers. Nil for a request that SHARE-2 forbids.
  ///
  /// - Parameter requester: the authenticated sender of the request.
  public func answer(
    _ request: RepairRequest, from requester: Participant, as helper: Participant, share: borrowing SecretScalar
  ) -> RepairAnswer? {
    guard let weights = weights(of: request, from: requester), let index = request.helpers.firstIndex(of: helper),
      let channel = share.agree(with: request.ephemeral)
    else { return nil }
    let context: Digest = context(of: request, from: requester)
    var sum: SecretScalar = share.times(weights[index])
    var masks: [PointEncoding] = []
    for other in request.helpers where other != helper {
      guard let point = verificationShare(of: other), let shared = share.agree(with: point) else { return nil }
      let mask: SecretScalar = SecretScalar(seed: shared, domain: "novation/repair-mask/v1", context: context.bytes)
      masks.append(mask.timesBase())
      sum = sum.adding(mask.times(Self.sign(of: helper, towards: other)))
    }
    let pad: SecretBytes = Self.pad(channel, context: context, helper: helper)
    return RepairAnswer(ephemeral: request.ephemeral, contribution: sum.masked(with: pad), masks: masks)
  }

  func verificationShare(of participant: Participant) -> PointEncoding? {
    if let known = keys.publicShare(of: participant) ?? interpolated[participant] { return known }
    interpolated[participant] = keys.verificationShare(of: participant)
    return interpolated[participant]
  }

  /// SHARE-2: the helpers' Lagrange coefficients at the requester's index. Nil unless the request names this sharing and
  /// exactly `threshold` other members. With fewer helpers, or at index zero, the sum would be another secret.
  func weights(of request: RepairRequest, from requester: Participant) -> [Scalar25519]? {
    let members: Int = keys.publicShares.count
    guard request.keys == hash, requester > 0, Int(requester) <= members, !request.helpers.contains(requester),
      request.helpers.count == Int(keys.threshold), request.helpers.allSatisfy({ Int($0) <= members })
    else { return nil }
    return (try? LagrangeCoefficients(request.helpers, at: requester))?.values
  }

  /// Everything that a contribution depends on. A mask that served two different sums would cancel between them.
  func context(of request: RepairRequest, from requester: Participant) -> Digest {
    var writer: WireWriter = WireWriter()
    writer.write(chain)
    writer.write(requester)
    writer.write(request)
    return Blake2b.hash(domain: "novation/repair/v1", writer.bytes)
  }

  /// Of two helpers, the lower adds their mask and the higher subtracts it.
  static func sign(of helper: Participant, towards other: Participant) -> Scalar25519 { helper < other ? .one : -.one }

  /// The one-time pad of a contribution, from the point that its helper shares with the ephemeral key.
  static func pad(_ channel: SecretBytes, context: Digest, helper: Participant) -> SecretBytes {
    channel.derived("novation/repair-pad/v1/\(context.hex)", counter: UInt64(helper))
  }
}
