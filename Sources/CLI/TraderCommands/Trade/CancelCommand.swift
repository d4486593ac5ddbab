// `novation cancel`: the same as `novation order cancel`, for when it has to be quick.

import ArgumentParser
import CommandKit

struct CancelCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cancel", abstract: "Cancel one order or mass-cancel many.")
  @OptionGroup var selection: CancelSelection
  @OptionGroup(title: SealOptions.title) var seal: SealOptions
  @OptionGroup var signing: SigningOptions
  func validate() throws { try seal.validate(with: signing.submit) }
  func run() async throws { try await selection.send(signing, seal) }
}
