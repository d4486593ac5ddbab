// A link that only one network has, and that ends up with the true key of the other (LINK-16).

import BlockSimulator
import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Sodium

extension LinkedPair {
  /// A thief opens a link on `a` under its own key, connects it with forged records, and names `b`'s true key as its successor.
  /// It then brings true records of `b`, and Alice sends to that key. Returns why `a` refuses her, or nil if it takes her money.
  func sendOverStrayLink() -> RejectionCode? {
    let thief = SimulatedNetwork.key("thief")
    let account = AccountID(subAccount: 2, of: sponsor.account)
    let peer = LinkEnd(chain: b.chain, groupKey: thief.publicKey, account: account)
    let stray = a.end(account).linkID(to: peer)
    let refresh = PeerPin.refreshNames(epoch: b.lastBlock.header.epoch)
    let invented = b.forge([.link(stray)] + refresh, changing: [RecordChange(.link(stray), [0])], signedBy: thief)
    let succession = b.forgeSuccession(from: thief.publicKey, to: b.groupKey, signedBy: thief)

    a.send(.openSubAccount(2), by: sponsor)
    let steps: [LinkAction] = [
      .open(account: account, peer: peer, terms: Self.terms), .relay(stray, invented), .follow(stray, succession),
    ]
    for step in steps {
      if let refusal = a.run(step, by: sponsor) { return refusal }
    }
    a.run(.relay(stray, b.certified(refresh)), by: sponsor)
    return send(dollars(1)) { $0.link = stray }
  }
}
