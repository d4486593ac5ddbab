// The part of the account page that shows one account. All who watch that account within a second share it.

import APIModel

struct PageAccount: Sendable {
  let address: String
  let height: UInt64
  let warnings: [String]
  let html: String
  /// The expiries in which it has positions, such as BTC-27MAR26.
  let heldSeries: Set<String>
  /// The positions, orders and stops that it lists.
  let rows: Int

  init(_ risk: AccountRiskDocument, address: String) {
    let sections = AccountSections(risk)
    self.address = address
    height = risk.height
    warnings = sections.warnings
    html = sections.html
    heldSeries = Set(risk.positions.map { Self.series(of: $0.instrument) })
    rows = risk.positions.count + risk.orders.count + risk.triggers.count
  }

  private static func series(of instrument: String) -> String {
    let parts = instrument.utf8.split(separator: UInt8(ascii: "-"), maxSplits: 2)
    return parts.count > 2 ? String(instrument[..<parts[1].endIndex]) : instrument
  }
}
