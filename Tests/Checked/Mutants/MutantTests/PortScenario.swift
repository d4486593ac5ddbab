// Scripted scenarios for timed duties, missed committees, blocked members and the cost of requests.

import BlockSimulator
import Books
import Clearing
import Execution
import Interchain
import Primitives
import Shards
import Sodium

enum PortScenario: CaseIterable, Sendable {
  case dutyWithoutPrices, missedCommittee, refusedRequests, settledBookWithoutPrices

  /// The first expectation that does not hold.
  func violation() -> String? {
    do throws(ScenarioFailure) {
      switch self {
      case .dutyWithoutPrices: try aBondNeedsNoPrices()
      case .missedCommittee: try aLinkFollowsAMissedCommittee()
      case .refusedRequests: try refusedRequestsUseUpTheBudget()
      case .settledBookWithoutPrices: try aSettledBookWaitsForPrices()
      }
      return nil
    } catch {
      return error.expectation
    }
  }
}

private func aBondNeedsNoPrices() throws(ScenarioFailure) {
  let anchor = SimulatedNetwork("a", clock: VirtualClock())
  let shard = SimulatedNetwork("s", shardOf: anchor)
  let terms = ShardTerms(
    name: "east", chain: shard.chain, genesisRoot: shard.genesisRoot, committee: shard.validators.map(\.publicKey))
  for validator in anchor.validators.prefix(3) { anchor.send(ShardAction.register(terms).request, by: validator) }
  anchor.trade(anchor.market.future, lots: 1, buyer: anchor.traders[0], seller: anchor.traders[1])
  anchor.publishesPrices = false
  anchor.advance(by: 4 * Duration64.second)
  let refusal = anchor.send(ShardAction.bond(shard: shard.chain).request, by: anchor.traders[0])
  try require(refusal == nil, "DUTY-1: a funded account with a stale position posts its bond")
}

private func aLinkFollowsAMissedCommittee() throws(ScenarioFailure) {
  let clock = VirtualClock()
  let local = SimulatedNetwork("a", clock: clock)
  // Under version 6 a group key outlasts its committee.
  let peer = SimulatedNetwork("b", clock: clock) { $0.version = 6 }
  let sponsor = local.traders[0]
  let desk = AccountID(subAccount: 1, of: sponsor.account)
  let end = LinkEnd(chain: peer.chain, groupKey: peer.groupKey, account: desk)
  local.send(.openSubAccount(1), by: sponsor)
  local.send(LinkAction.open(account: desk, peer: end, terms: LinkTerms(outbound: 1, inbound: 1)).request, by: sponsor)
  peer.replaceValidator(at: 0)
  peer.replaceGroupKey()
  guard let link = local.interchain.links.links.first else { throw ScenarioFailure(expectation: "the link opens") }
  var round = RelayRound(link: link.id, recordAtTarget: link)
  while let names = round.wanted { round.receive(peer.certified(names)) }
  if let generation = round.wantedProof, let proof = peer.committeeProof(generation) { round.receive(proof) }
  if case .submit(let action) = round.outcome { local.send(action.request, by: sponsor) }
  try require(local.interchain.links.link(link.id)?.pin.groupKey == peer.groupKey, "LINK-12: the link has the new key")
}

private func refusedRequestsUseUpTheBudget() throws(ScenarioFailure) {
  let network = SimulatedNetwork("a", clock: VirtualClock())
  let sent = (0..<800).map { _ in network.submit(LinkAction.collect(parcel: .zero).request, by: network.traders[0]) }
  try require(network.makeBlock().rejection(of: sent[799]) == .limitReached, "WORK-1: refused requests are not free")
}

private func aSettledBookWaitsForPrices() throws(ScenarioFailure) {
  let network = SimulatedNetwork("a", clock: VirtualClock())
  let (future, second) = (network.market.nearFuture, Duration64.second)
  let terms = BookTerms(
    silence: 30 * second, notice: 10 * second, claimPeriod: 10 * second, spacing: second, reserve: 0)
  let create = BookAction.create(0, member: network.traders[0].account, series: [future], terms: terms)
  network.send(create.request, by: network.authority)
  network.clock.now = future.expiry - 5 * second
  network.advance(by: 8 * second)
  try require(network.books.book(0)?.payoffs != nil, "the term settles")
  network.publishesPrices = false
  network.advance(by: 40 * second)
  try require(network.books.book(0)?.closure == nil, "ZK-15: an outage is not the member's silence")
}
