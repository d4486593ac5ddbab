// Neither releases its decryption shares nor reports them lost. Its lane carries a probe in the place of each share bundle.

import Execution
import Primitives
import Replica

package final class BundleWithholder: Adversary {
  /// A script may make it relent. Its replica offers the bundle again until the state has it.
  package var isWithholding: Bool = true
  package private(set) var withheld: UInt64 = 0
  private let lane: RewrittenLane

  init(_ tools: AdversaryTools) { lane = RewrittenLane(tools) }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    lane.sends(message, to: peer, into: &lies) { $0.map(conceal) }
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    lane.hears(bytes, from: peer, into: &lies)
  }

  private func conceal(_ entry: [UInt8]) -> [UInt8] {
    guard isWithholding, BundleEntry.isOne(entry, under: .newest) else { return entry }
    withheld += 1
    return ProbeMarker.encode(number: withheld)
  }
}
