// `novation withdraw destination`: how the custodian reads where a withdrawal is to be paid (CUSTODY-12).

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives
import Sodium

extension WithdrawCommand {
  struct Destination: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "destination", abstract: "Decrypt a withdrawal's destination, as the custodian.",
      discussion: """
        It reads the file that you have checked with `novation verify`, so that no node can put another destination \
        in its place. The key is that of the custodian at the time of the request, and must be in a file.

          novation query withdrawal 7 --proof --json > withdrawal.json
          novation withdraw destination withdrawal.json --key custodian
        """)
    private static let fileBytesMax: Int = 1 << 20

    @Argument(help: "The withdrawal as JSON: a file, or - for standard input.", completion: .file()) var file: String
    @OptionGroup var key: KeyOption
    @OptionGroup var socket: SocketOption
    @OptionGroup var json: JSONFlag

    func run() throws {
      let input = try InputFile(file, limit: Self.fileBytesMax)
      guard let document = JSONText.parse(WithdrawalDocument.self, input.bytes),
        let bytes = Hex.decode(document.destination)
      else {
        throw CommandFailure(
          .failed, "\(input.name) is not a withdrawal", hint: "write it with `novation query withdrawal NUMBER --json`")
      }
      let text = DestinationCipher.isEncrypted(bytes) ? try decrypt(bytes) : MarketView.destination(bytes)
      Terminal.output.line(json.json ? JSONText.render(["destination": text]) : printable(text))
    }

    private func decrypt(_ destination: [UInt8]) throws -> String {
      guard let custodian = try key.open(socket: socket.socket) as? SigningKey else {
        throw CommandFailure(
          .failed, "an agent can sign, but cannot decrypt",
          hint: "give a key file, or refuse the withdrawal and issue a reference for `novation withdraw --public`")
      }
      guard let text = DestinationCipher.decrypt(destination, with: custodian) else {
        throw CommandFailure(
          .failed, "this key cannot decrypt the destination",
          hint: "give the key of the custodian at the time of the request, or use `novation attest payment --refused`")
      }
      return text
    }
  }
}
