// The settings of an invitation as `novation init --json` prints them, for a tool that writes the configuration itself.

import Execution
import Platform
import Primitives

struct SeatSettingsReport: Encodable {
  let gateways: [String]
  let gatewayTransactionsPerSecond: Int64
  /// As in the configuration file: such as "25ms", or empty for none.
  let minimumBlockInterval: String

  init(_ seat: Invitation.Seat) {
    gateways = seat.gateways.map(\.hex)
    gatewayTransactionsPerSecond = seat.gatewayTransactionsPerSecond
    minimumBlockInterval = seat.minimumBlockInterval == 0 ? "" : TimeSpan.format(seat.minimumBlockInterval)
  }
}
