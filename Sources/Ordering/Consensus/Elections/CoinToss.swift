// Collects one view's coin shares until they name a leader (ASYNC-5).

import Primitives

/// Keeps one share per validator, and checks shares only when there are enough of them.
struct CoinToss: Hashable, Sendable {
  private struct Share: Hashable, Sendable {
    let key: PublicKey
    let bytes: [UInt8]
    var isChecked: Bool
  }

  private var shares: [Share?]
  /// Validators that sent an invalid share. Their later ones are ignored, which bounds the work.
  private var isForger: [Bool]

  init(validators: Int) {
    shares = [Share?](repeating: nil, count: validators)
    isForger = [Bool](repeating: false, count: validators)
  }

  func share(of validator: ValidatorIndex, under key: PublicKey) -> [UInt8]? {
    shares[Int(validator)].flatMap { $0.key == key ? $0.bytes : nil }
  }

  /// A share under another key replaces the sender's last one: its key may have changed, or be one that this node gets later.
  mutating func keep(_ bytes: [UInt8], under key: PublicKey, from validator: ValidatorIndex, isChecked: Bool) {
    guard !isForger[Int(validator)], shares[Int(validator)]?.key != key else { return }
    shares[Int(validator)] = Share(key: key, bytes: bytes, isChecked: isChecked)
  }

  /// The leader, once `threshold` shares under the coin's key are valid. Senders of invalid ones are added to `forgers`.
  mutating func leader(
    of view: View, by coin: any LeaderCoin, threshold: Int, forgers: inout [ValidatorIndex]
  ) -> ValidatorIndex? {
    let key: PublicKey = coin.key
    guard shares.count(where: { $0?.key == key }) >= threshold else { return nil }
    var valid: [(validator: ValidatorIndex, share: [UInt8])] = []
    for wasChecked in [true, false] {
      for place in shares.indices where valid.count < threshold {
        guard let share = shares[place], share.key == key, share.isChecked == wasChecked else { continue }
        let validator: ValidatorIndex = ValidatorIndex(place)
        if wasChecked || Mutant.has(.coinShareUnchecked) || coin.isValid(share.bytes, from: validator, in: view) {
          shares[place]?.isChecked = true
          valid.append((validator, share.bytes))
        } else {
          (shares[place], isForger[place]) = (nil, true)
          forgers.append(validator)
        }
      }
    }
    guard valid.count == threshold, let leader = coin.leader(from: valid, in: view) else { return nil }
    return Int(leader) < shares.count ? leader : nil
  }
}
