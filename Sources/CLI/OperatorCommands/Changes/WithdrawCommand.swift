// `novation validator withdraw`: takes back a proposal, an approval, a nomination or a dismissal (V5, VOTE-2).

import APIModel
import ArgumentParser
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand {
  struct Withdraw: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "withdraw", abstract: "Withdraw this validator's proposal or approval.",
      discussion: """
        A proposer withdraws the whole change. It can do so until the resharing starts, which is usually with the last \
        approval, or until an upgrade activates. After that, propose another change to undo it.

        Any other validator withdraws its own approval, as long as the change has no quorum. With a standby's key in \
        place of a number, it withdraws its nomination or dismissal of that standby. Both need protocol version 7.
        """)
    @Argument(help: "Change number, or a standby's public identity key.", transform: Subject.init) var change: Subject
    @OptionGroup var signing: OperatorSigningOptions

    enum Subject {
      case change(ChangeID)
      case standby(PublicKey)

      init(_ text: String) throws {
        if let key = PublicKey(hex: text) {
          self = .standby(key)
        } else if let id = ChangeID(argument: text) {
          self = .change(id)
        } else {
          throw ValidationError("Give the number of a change, or the 64 hexadecimal digits of a standby's key.")
        }
      }
    }

    func run() async throws {
      switch change {
      case .change(let id):
        try await ChangeStep.withdrawal(of: id, signing: signing).send()
        // The withdrawal stands even if this read fails.
        guard !signing.submit.noWait, let open = try? await signing.validators().changes.first(where: { $0.id == id })
        else { return }
        signing.next("Your approval is withdrawn. Change \(id) now waits for \(printable(open.waitsFor)).")
      case .standby(let key): try await StandbyVote(step: .withdrawVote(key), signing: signing).send()
      }
    }
  }
}
