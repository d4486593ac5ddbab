// Coins from a trusted dealer, for tests, simulations and benchmarks. A network gets its key from a ceremony instead.

public import CommitteeKey
public import Primitives
import Sodium
import Threshold
import Wire

extension ThresholdCoin {
  /// The coin of each validator, in committee order. The same `seed` gives the same key, so anybody can predict these coins.
  /// The validators in `withoutShare` get a coin that makes no shares. Needs 1 <= threshold <= validators <= 256.
  public static func dealt(
    validators: Int, threshold: Int, committee: Digest, seed: UInt64 = 0, withoutShare: Set<ValidatorIndex> = []
  ) -> [ThresholdCoin] {
    precondition(threshold >= 1 && threshold <= validators && validators <= Frost.participantsMax)
    var context: WireWriter = WireWriter()
    context.write(seed)
    let polynomial: SecretPolynomial = SecretPolynomial(
      count: threshold, seed: SecretBytes(count: 32), domain: "novation/dealt-coin/v2", context: context.bytes)
    let places: [Scalar25519] = (1...validators).map { Scalar25519(UInt64($0)) }
    let keys: GroupKeys = GroupKeys(
      epoch: 1, groupKey: PublicKey(words: polynomial.value(at: .zero).timesBase().words), threshold: UInt16(threshold),
      publicShares: places.map { polynomial.value(at: $0).timesBase() })
    return places.enumerated().map { index, place in
      let validator: ValidatorIndex = ValidatorIndex(index)
      if withoutShare.contains(validator) { return ThresholdCoin(keys: keys, committee: committee) }
      return ThresholdCoin(keys: keys, committee: committee, validator: validator, secret: polynomial.value(at: place))
    }
  }
}
