import CommitteeKey
import Consensus
import Curve
import DealtCoins
import Primitives
import Sodium
import SodiumPoints
import Testing
import Threshold
import Wire

@Suite struct ThresholdCoinTests {
  typealias Shares = [(validator: ValidatorIndex, share: [UInt8])]

  static let committee = Blake2b.hash([1])
  let coins = ThresholdCoin.dealt(validators: 4, threshold: 2, committee: committee)

  private func shares(_ coins: [ThresholdCoin], _ view: View) throws -> Shares {
    try coins.enumerated().map { (ValidatorIndex($0), try #require($1.share(for: view))) }
  }

  @Test(arguments: [(1, 1), (3, 1), (4, 2), (7, 3), (10, 4)])
  func everyThresholdOfSharesNamesTheSameLeader(validators: Int, threshold: Int) throws {
    let coins = ThresholdCoin.dealt(validators: validators, threshold: threshold, committee: Self.committee)
    for view: View in [0, 1, .max] {
      let all = try shares(coins, view)
      #expect(all.allSatisfy { $0.share.count == ElectionMessage.shareBytes })
      #expect(all.allSatisfy { coins[0].isValid($0.share, from: $0.validator, in: view) })
      let leader = try #require(coins[0].leader(from: all, in: view))
      #expect(Int(leader) < validators)
      for mask in 0..<(1 << validators) where mask.nonzeroBitCount <= threshold {
        let subset: Shares = all.filter { mask >> Int($0.validator) & 1 == 1 }.reversed()
        #expect(coins[mask % validators].leader(from: subset, in: view) == (subset.count == threshold ? leader : nil))
      }
    }
  }

  @Test func leadersAreUniformAndIndependentOfTheViewBefore() throws {
    let coins = ThresholdCoin.dealt(validators: 5, threshold: 2, committee: Self.committee)
    let leaders = try (0...1_000).map { view in
      Int(try #require(coins[0].leader(from: try shares(Array(coins.prefix(2)), View(view)), in: View(view))))
    }
    func chiSquare(_ values: [Int], cells: Int) -> Double {
      let expected = Double(values.count) / Double(cells)
      return (0..<cells).map { cell in Double(values.count { $0 == cell }) - expected }.reduce(0) { $0 + $1 * $1 }
        / expected
    }
    // The 99.9th percentiles for 4 and 24 degrees of freedom.
    #expect(chiSquare(leaders, cells: 5) < 18.47)
    #expect(chiSquare(zip(leaders, leaders.dropFirst()).map { 5 * $0 + $1 }, cells: 25) < 51.18)
  }

  @Test func aShareIsTheSameAfterARestart() {
    let again = ThresholdCoin.dealt(validators: 4, threshold: 2, committee: Self.committee)
    #expect(coins[2].share(for: 9) != nil && coins[2].share(for: 9) == again[2].share(for: 9))
  }

  @Test func everyAlteredBitAndLengthIsRefused() throws {
    let share = try #require(coins[1].share(for: 7))
    for bit in 0..<share.count * 8 {
      var altered = share
      altered[bit / 8] ^= 1 << (bit % 8)
      #expect(!coins[0].isValid(altered, from: 1, in: 7), "bit \(bit)")
    }
    for other in [[], Array(share.prefix(32)), Array(share.dropLast()), share + [0]] {
      #expect(!coins[0].isValid(other, from: 1, in: 7))
      #expect(coins[0].leader(from: [(0, try #require(coins[0].share(for: 7))), (1, other)], in: 7) == nil)
    }
  }

  @Test func aShareCountsOnlyForItsViewCommitteeKeyAndValidator() throws {
    let share = try #require(coins[1].share(for: 7))
    #expect(coins[0].isValid(share, from: 1, in: 7) && !coins[0].isValid(share, from: 1, in: 8))
    for validator: ValidatorIndex in [0, 2, 4, .max] { #expect(!coins[0].isValid(share, from: validator, in: 7)) }
    let later = ThresholdCoin.dealt(validators: 4, threshold: 2, committee: Blake2b.hash([2]))
    #expect(later[0].key == coins[0].key && !later[0].isValid(share, from: 1, in: 7))
    #expect(later[1].share(for: 7)?.prefix(32) != share.prefix(32))
    let renewed = ThresholdCoin.dealt(validators: 4, threshold: 2, committee: Self.committee, seed: 1)
    #expect(renewed[0].key != coins[0].key && !renewed[0].isValid(share, from: 1, in: 7))
    // With a threshold of one, all members have the same secret.
    let three = ThresholdCoin.dealt(validators: 3, threshold: 1, committee: Self.committee)
    #expect(!three[0].isValid(try #require(three[1].share(for: 7)), from: 2, in: 7))
  }

  /// The hashes of docs/spec/cryptography/committee-keys.md, restated. `firstContext` is that of validator 0.
  private func specifiedToss(key: PublicKey, view: View) throws -> (
    name: [UInt8], base: PointEncoding, firstContext: [UInt8]
  ) {
    let viewBytes = withUnsafeBytes(of: view.littleEndian) { Array($0) }
    let name = Blake2b.hash(domain: "novation/coin/v2", Self.committee.bytes + key.bytes + viewBytes).bytes
    let points = (UInt8(0)...40).compactMap {
      EdwardsPoint(PointEncoding(words: Blake2b.hash(domain: "novation/coin-base/v2", name, [$0]).words))
    }
    let base = try #require(points.first).timesEight().encoding
    return (name, base, Blake2b.hash(domain: "novation/coin-share/v2", name, [0, 0]).bytes)
  }

  @Test func theSharesAndTheLeaderAreThoseOfTheSpecification() throws {
    let polynomial = SecretPolynomial(count: 3, seed: SecretBytes(count: 32), domain: "test", context: [])
    let places = (UInt64(1)...7).map { Scalar25519($0) }
    let keys = GroupKeys(
      epoch: 1, groupKey: PublicKey(words: polynomial.value(at: .zero).timesBase().words), threshold: 3,
      publicShares: places.map { polynomial.value(at: $0).timesBase() })
    let coins = (0..<3).map {
      ThresholdCoin(
        keys: keys, committee: Self.committee, validator: ValidatorIndex($0), secret: polynomial.value(at: places[$0]))
    }
    for view: View in 0..<16 {
      let toss = try specifiedToss(key: keys.groupKey, view: view)
      let all = try shares(coins, view)
      let secret = polynomial.value(at: .one)
      let point = secret.times(toss.base) ?? .zero
      let proof = EqualityProof(of: secret, over: toss.base, shared: point, context: toss.firstContext)
      #expect(all[0].share == point.bytes + (try #require(proof)).wireBytes)
      let combined = polynomial.value(at: .zero).times(Scalar25519(8)).times(toss.base) ?? .zero
      let hash = Blake2b.hash(domain: "novation/coin-leader/v2", toss.name, combined.bytes)
      let number = hash.bytes.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
      #expect(coins[0].leader(from: all, in: view) == ValidatorIndex(number % 7))
    }
  }

  /// A holder can make the proof's equations hold for its point plus one of order two, whenever the challenge suits.
  @Test func aHolderCannotAddAPointOfSmallOrder() throws {
    let secret = SecretScalar(seed: SecretBytes(count: 32), domain: "test", context: [])
    let key = secret.timesBase()
    let keys = GroupKeys(epoch: 1, groupKey: PublicKey(words: key.words), threshold: 1, publicShares: [key, key, key])
    let coin = ThresholdCoin(keys: keys, committee: Self.committee, validator: 0, secret: secret)
    let orderTwo = try #require(PointEncoding([0xec] + [UInt8](repeating: 0xff, count: 30) + [0x7f]))
    for view: View in 0..<16 {
      let toss = try specifiedToss(key: coin.key, view: view)
      let honest = try #require(coin.share(for: view))
      let point = try #require(PointEncoding(honest.prefix(32)).flatMap { Edwards25519.add($0, orderTwo) })
      for forged in [point, orderTwo, EdwardsPoint.neutral.encoding] {
        let proof = EqualityProof(of: secret, over: toss.base, shared: forged, context: toss.firstContext)
        #expect(!coin.isValid(forged.bytes + (try #require(proof)).wireBytes, from: 0, in: view))
      }
      let unchecked = coin.leader(from: [(0, point.bytes + honest.dropFirst(32))], in: view)
      #expect(unchecked != nil && unchecked == coin.leader(from: [(0, honest)], in: view))
    }
  }

  @Test func repeatedUnknownAndUndecodableSharesMakeNoThreshold() throws {
    let all = try shares(coins, 3)
    #expect(coins[0].leader(from: [all[1], all[1]], in: 3) == nil)
    #expect(coins[0].leader(from: [all[1], (4, all[2].share), (.max, all[3].share)], in: 3) == nil)
    // y = p is the point with y = 0, encoded in a way that is not canonical.
    let notCanonical = [0xed] + [UInt8](repeating: 0xff, count: 30) + [0x7f] + all[2].share.dropFirst(32)
    #expect(!coins[0].isValid(notCanonical, from: 2, in: 3))
    #expect(coins[0].leader(from: [all[1], (2, notCanonical)], in: 3) == nil)
    #expect(coins[0].leader(from: [all[1], all[1], all[3]], in: 3) == coins[0].leader(from: all, in: 3))
  }

  @Test func aNodeWithoutTheRightSecretStillChecksAndCombines() throws {
    let watcher = ThresholdCoin.dealt(validators: 4, threshold: 2, committee: Self.committee, withoutShare: [3])[3]
    let all = try shares(coins, 5)
    #expect(!watcher.hasShare && watcher.share(for: 5) == nil && watcher.isValid(all[0].share, from: 0, in: 5))
    #expect(watcher.leader(from: all, in: 5) == coins[0].leader(from: all, in: 5))

    let secret = SecretScalar(seed: SecretBytes(count: 32), domain: "test", context: [])
    let keys = GroupKeys(
      epoch: 1, groupKey: watcher.key, threshold: 1,
      publicShares: [secret.timesBase(), EdwardsPoint.base.encoding, nil])
    let holders = ([0, 1, 2, 3] as [ValidatorIndex]).map {
      ThresholdCoin(keys: keys, committee: Self.committee, validator: $0, secret: secret).hasShare
    }
    #expect(holders == [true, false, false, false])
  }
}
