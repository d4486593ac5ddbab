// A sponsor opens a link and changes its limits. The peer does not exist, so the link never connects and transfers are refused.

import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium

enum LinkUsers: SystemUsers {
  private static let peer: LinkEnd = LinkEnd(
    chain: Digest(words: (1, 1, 1, 1)), groupKey: PublicKey(words: (2, 2, 2, 2)),
    account: AccountID(words: (3, 3, 3, 3)))

  static func next(in view: SystemsView, _ random: inout SeededRandom) -> [SystemsRequest] {
    guard random.below(2) == 0, let sponsor = view.traders.first, let trader = random.element(of: view.traders) else {
      return []
    }
    let terms = LinkTerms(outbound: random.payment(), inbound: random.payment())
    guard let link = view.interchain.links.linkIDs.first else {
      let account = AccountID(subAccount: 1, of: sponsor.account)
      guard view.clearing.market.portfolios.tables.accounts.contains(AccountKey(account)) else {
        return [SystemsRequest(sponsor, .openSubAccount(1))]
      }
      return [SystemsRequest(sponsor, .port(LinkAction.open(account: account, peer: peer, terms: terms).request))]
    }
    let action: LinkAction
    switch random.below(4) {
    case 0:
      action = .send(
        LinkTransfer(
          link: link, peerChain: peer.chain, peerKey: peer.groupKey, recipient: trader.account,
          amount: random.payment(),
          feeMax: SystemsWorkload.dollar))
    case 1:
      let wanted = MarketSnapshot(view.clearing, wall: view.wall).listed.prefix(1).map {
        MovedPosition(instrument: $0, quantity: 1)
      }
      action = .accept(
        LinkAcceptance(
          link: link, sender: peer.account, positions: wanted, netCashMin: 0, until: view.wall + Duration64.minute))
    default:
      return [SystemsRequest(sponsor, .port(LinkAction.limit(link, terms: terms, peerKey: peer.groupKey).request))]
    }
    return [SystemsRequest(trader, .port(action.request))]
  }
}
