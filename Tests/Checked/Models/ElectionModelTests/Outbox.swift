// Everything that one validator resends or serves, and the inputs that this gives to another.

import Consensus

struct Outbox: Hashable {
  /// Broadcast messages, by `Message.rawValue`. Shares and Missing are those of the current key.
  var messages: UInt8 = 0
  /// The proposers that it answers Have, as bits.
  var haves: UInt8 = 0
  /// Sets of `Block`: broadcast with their Calls, durable with their data, and voted for.
  var relayed: UInt8 = 0
  var vouched: UInt8 = 0
  var candidateVotes: UInt8 = 0
  /// -1 is none, 0 is nullify, and 1 and 2 are the ordinary blocks.
  var first: Choice = -1
  /// The ordinary headers that it holds, as bits 1 and 2.
  var headers: UInt8 = 0
  /// It holds a notarization, and passes it on.
  var hasLeft = false
  var hasFinalized = false

  func sends(_ message: Message) -> Bool { messages & 1 << message.rawValue != 0 }

  /// Its first vote and its votes for candidates as bits, in the numbering of validator 0.
  func ballots(of validator: Int) -> UInt16 {
    Block.all.filter { candidateVotes & $0.bit != 0 }
      .reduce(first < 0 ? 0 : 256 << first) { $0 | UInt16($1.renamed(from: validator).bit) }
  }

  /// What was ever sent. Copies may still be under way.
  mutating func add(_ other: Outbox) {
    messages |= other.messages
    haves |= other.haves
    relayed |= other.relayed
  }

  func hash(into hasher: inout Hasher) {
    let sets = [messages, haves, relayed, vouched, candidateVotes, UInt8(first + 1), headers]
    hasher.combine(sets.reduce(hasLeft ? 1 : 0) { $0 << 8 | UInt64($1) })
  }

  /// What it offers to the validator that knows it as `peer`.
  func offer(as peer: Int, in scenario: Scenario) -> Offer {
    var offer = Offer()
    for message in Message.allCases where message == .have ? haves & 1 << (3 - peer) != 0 : sends(message) {
      offer.alone |= Input.messages(message, senders: 1).bit
      offer.together |= Input.messages(message, senders: 2).bit
    }
    for block in Block.all {
      if relayed & block.bit != 0 { offer.alone |= Input.candidate(block.renamed(from: peer)).bit }
      // Lemma 4: what one correct validator vouches for becomes acceptable to all.
      if vouched & block.bit != 0 { offer.alone |= Input.accept(block.renamed(from: peer)).bit }
    }
    // CONS-4: a header spreads with a vote for it, or as evidence.
    for number in 1...2 where first == number || headers == 0b110 { offer.alone |= Input.header(number).bit }
    if first == 0, scenario.flaw != .noReleaseOnNullifies { offer.together |= Input.timer.bit }
    if hasLeft { offer.alone |= Input.notarization.bit }
    return offer
  }
}

/// Sets of inputs that an honest peer causes by itself, and together with the other honest peer.
struct Offer {
  private static let messages: UInt64 = ~0 << 40

  var alone: UInt64 = 0
  var together: UInt64 = 0

  /// The inputs that must happen even if the Byzantine validator is silent.
  static func certain(_ a: Offer, _ b: Offer) -> UInt64 { a.alone | b.alone | a.together & b.together }

  /// The inputs that can happen if it adds its own message to every count.
  static func possible(_ a: Offer, _ b: Offer) -> UInt64 {
    let single = Message.allCases.reduce(0) { $0 | Input.messages($1, senders: 1).bit }
    return single | a.alone | b.alone | a.together | b.together | (a.together & b.together & messages) << 1
  }
}
