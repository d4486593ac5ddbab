// The adversary of UPGRADE-1: a trader who tries to bring an upgrade forward by making blocks.

import Clearing
import Primitives
import Sodium

enum BlockFlooder {
  /// Called whenever a block is final: sends a tiny payment, which makes the next block due at once.
  static func makeNextBlock(_ simulation: Simulation) {
    guard let host = simulation.honest.first(where: \.isUp), host.rules.version < simulation.options.nextVersion else {
      return
    }
    let payee = AccountID(simulation.identities.traders[1].publicKey)
    let payment = simulation.transaction(by: simulation.identities.traders[0], [.transfer(to: payee, amount: 1)])
    simulation.submit(payment, to: host)
  }
}
