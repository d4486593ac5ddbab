// Lies about round trips (RTT-3 of docs/spec/operations/reliability.md): that every link is instant, dead or random, at any age and for
// committees of any size. It also answers echoes that nobody sent.

import Consensus
import Primitives
import Replica
import Wire

final class LinkLiar: Adversary {
  private var tools: AdversaryTools

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    let said: [PeerMessage] =
      switch message {
      case .links: []
      case .tip: [message, .links(report())]
      case .echoed: [.echoed(tools.random.element(of: [.min, -1, .max]) ?? 0), message, message]
      case .echo(let echo): [.echo(Echo(sent: echo.sent, measured: echo.measured.map { _ in 1 }))]
      default: [message]
      }
    lies += said.map { Lie(bytes: $0.wireBytes, to: peer) }
  }

  private func report() -> LinkReport {
    let width: Int = tools.random.chance(perMille: 800) ? tools.committee.n : Int(tools.random.below(40))
    let claim: UInt32? = tools.random.element(of: [1, 1, LinkReport.unknown, LinkReport.unanswered, nil]) ?? nil
    return LinkReport(
      samples: (0..<UInt32(LinkReport.samplesMax)).map { (second: UInt32) in
        LinkReport.Sample(
          age: tools.random.chance(perMille: 900) ? 1_000 * second : .max,
          roundTrips: (0..<width).map { _ in claim ?? UInt32(truncatingIfNeeded: tools.random.next()) })
      })
  }
}
