// The anchor's side of one shard after another. No shard runs: two traders are its committee, and sign made-up checkpoints.

import Clearing
import Execution
import Primitives
import Shards
import Sodium

enum ShardUsers: SystemUsers {
  static func next(in view: SystemsView, _ random: inout SeededRandom) -> [SystemsRequest] {
    let registry = view.interchain.shards
    let committee = Array(view.traders.prefix(2))
    guard let shard = registry.directory.active.last.flatMap(registry.shard) else {
      return admit(terms(number: registry.directory.shards.count, committee), in: view)
    }
    if shard.status == .bonding { return committee.map { request($0, .bond(shard: shard.id)) } }
    guard let trader = random.element(of: view.traders) else { return [] }
    switch random.below(6) {
    case 0: return [request(trader, .deposit(shard: shard.id, amount: random.payment()))]
    case 1: return [request(trader, .force(shard: shard.id, subAccount: 0, .sendHome(random.payment())))]
    default: break
    }
    guard let record = registry.checkpoint(shard.id, number: shard.signed.number), let last = record.checkpoint else {
      return []
    }
    switch record.phase {
    case .signed: return view.validators.map { request($0, .attest(last.id)) }
    case .posted: return random.below(3) == 0 ? [request(trader, .challenge(last.id))] : []
    case .challenged:
      let isValid = random.below(2) == 0
      return view.validators.map { request($0, .verdict(last.id, isValid: isValid)) }
    case .signing, .accepted, .void: return committee.map { request($0, .sign(successor(of: last))) }
    }
  }

  private static func request(_ signer: Signer, _ action: ShardAction) -> SystemsRequest {
    SystemsRequest(signer, .port(action.request))
  }

  private static func admit(_ terms: ShardTerms, in view: SystemsView) -> [SystemsRequest] {
    view.validators.enumerated().map { request($1, $0 == 0 ? .register(terms) : .approve(terms: terms.hash)) }
  }

  private static func terms(number: Int, _ committee: [Signer]) -> ShardTerms {
    let second = Duration64.second
    return ShardTerms(
      name: "shard-\(number)", chain: Digest(words: (4, 0, 0, UInt64(number))), genesisRoot: .zero,
      committee: committee.map(\.publicKey),
      periods: ShardPeriods(segment: second, challenge: 2 * second, tick: 5 * second, verdict: 10 * second),
      bond: 100 * SystemsWorkload.dollar, stake: 10 * SystemsWorkload.dollar)
  }

  /// It depends on `last` alone, so that a repeated signature is no double signature.
  private static func successor(of last: ShardCheckpoint) -> ShardCheckpoint {
    var next = last
    (next.number, next.predecessor, next.height) = (last.number + 1, last.hash, last.height + 1)
    return next
  }
}
