// Turns generated blocks into blocks of a network with sealed orders. It plays the clients, the committee's key and the
// barrier. Nothing is encrypted: a payload is its body with a length in front.

import Reference
import Clearing
import Governance
import Primitives
import SealQueue

struct Sealer: Sendable {
  private var random: SeededRandom
  private var generation: UInt64 = 1
  private var hasKey: Bool = true
  /// SEAL-8: the transactions of waiting blocks.
  private var held: [TransactionInput] = []
  /// Recent envelopes, to be sent again.
  private var sent: [TransactionInput] = []
  /// In thousandths, how many of the transactions that can be sealed are.
  private let share: UInt64

  /// The three sizes of a payload.
  private static let sizes: [Int] = [400, 1_168, 4_240]

  init(seed: UInt64) {
    random = SeededRandom(seed: seed).stream(4)
    share = [100, 500, 900][Int(random.below(3))]
  }

  /// A new value for one of the parameters of sealing.
  mutating func parameter(on model: Model) -> ParameterValue {
    guard model.parameter(.sealing) == 1 else { return ParameterValue(.sealing, 1) }
    return pick([
      ParameterValue(.sealing, 0), ParameterValue(.sealingWindowMilliseconds, pick([0, 20, 700, 2_000, 2_001])),
      ParameterValue(.sealingFeeMicros, pick([0, 1, 10_000, 100_000_000])),
    ])
  }

  mutating func seal(_ block: BlockInput, on model: Model) -> BlockInput {
    var inputs: [TransactionInput] = block.transactions.flatMap { envelopes(for: $0) }
    if chance(200), !sent.isEmpty { inputs.insert(pick(sent), at: Int(random.below(UInt64(inputs.count) + 1))) }
    // The key changes after the clients have sealed to it.
    if chance(hasKey ? 30 : 400) { (generation, hasKey) = (generation + 1, !hasKey || chance(500)) }
    var sealed: BlockInput = block
    sealed.sealing = SealingInput(key: hasKey ? key(generation) : nil, mayClose: chance(700), verdict: verdict(model))
    held += inputs
    let isWaiting: Bool = model.state.seals.lock != nil && sealed.sealing.verdict == .waiting
    func waits(_ input: TransactionInput) -> Bool { isWaiting && input.transaction != nil && input.signatureValid }
    (sealed.transactions, held) = (held.filter { !waits($0) }, held.filter(waits))
    return sealed
  }

  private func key(_ generation: UInt64) -> PublicKey { PublicKey(words: (0x5ea1, 0, 0, generation)) }

  /// Also made for a state that is not locked, which must ignore it.
  private mutating func verdict(_ model: Model) -> BatchVerdict {
    switch random.below(12) {
    case 0...3: .waiting
    case 4: .abandoned
    default: .opened(model.state.seals.envelopes.map { Self.body(in: $0.envelope.payload) })
    }
  }

  // MARK: Envelopes

  /// The input itself, or one envelope for it, or more than its owner has places for.
  private mutating func envelopes(for input: TransactionInput) -> [TransactionInput] {
    guard let plain = input.transaction, chance(plain.actions.contains(where: \.isSealable) ? share : 5) else {
      return [input]
    }
    return (0..<(chance(5) ? 18 : 1)).map { (copy: UInt64) -> TransactionInput in
      var (sealed, transaction): (TransactionInput, Transaction) = (input, plain)
      let envelope: Envelope = Envelope(key: key(generation - (chance(20) ? 1 : 0)), payload: payload(plain.actions))
      transaction.actions = chance(10) ? [.sealed(envelope), .cancel(.all)] : [.sealed(envelope)]
      transaction.nonce ^= copy << 15
      sealed.hash = Digest(words: (random.next(), 0x5ea1, copy, input.hash.words.3))
      sealed.transaction = transaction
      sealed.isSealValid = transaction.envelope != nil && Self.sizes.contains(envelope.payload.count) && !chance(30)
      sent = sent.suffix(7) + [sealed]
      return sealed
    }
  }

  private mutating func payload(_ wanted: [Action]) -> [UInt8] {
    if chance(10) { return [UInt8](repeating: 0, count: pick([0, 255, 511, 512, 4_352, 9_000])) }
    var actions: [Action] = chance(50) ? wanted : wanted.filter(\.isSealable)
    if chance(10) { actions = [Action](repeating: .cancel(.label(1)), count: pick([0, 64, 65])) }
    var body: [UInt8] = SealedBody.encode(actions)
    if chance(20) { body = pick([[], body + [0], Array(body.dropLast())]) }
    // A length beyond the payload stands for a body that does not decrypt.
    let length: Int = chance(20) ? 0xffff : body.count
    let bytes: [UInt8] = [UInt8(length & 0xff), UInt8(length >> 8 & 0xff)] + body
    let least: Int = max(bytes.count + 144, chance(100) ? pick(Self.sizes) : 0)
    return bytes + [UInt8](repeating: 0, count: (Self.sizes.first { $0 >= least } ?? least) - bytes.count)
  }

  private static func body(in payload: [UInt8]) -> [UInt8]? {
    let end: Int = 2 + Int(payload[0]) + 256 * Int(payload[1])
    return end <= payload.count ? Array(payload[2..<end]) : nil
  }

  private mutating func chance(_ thousandths: UInt64) -> Bool { random.below(1_000) < thousandths }
  private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.below(UInt64(values.count)))] }
}
