// `novation shard challenge`: asks the anchor's validators to replay a checkpoint's segment (SHARD-8).

import APIModel
import ArgumentParser
import CommandKit
import Platform
import Primitives
import Shards

extension ShardCommand {
  struct Challenge: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "challenge", abstract: "Challenge a posted checkpoint.",
      discussion: """
        This costs the shard's stake if the checkpoint turns out to be valid, and cannot be withdrawn. If it is \
        invalid, you get the stake back and a tenth of its signers' bonds. `novation shard watch` replays first \
        and challenges only what is invalid.
        """)
    @Argument(help: "Number of the checkpoint.") var number: UInt64
    @OptionGroup var shard: ShardOption
    @OptionGroup var signing: OwnerSigningOptions

    func run() async throws {
      let id: Digest = try await shard.id(signing.submit)
      let document: ShardDocument = try await shard.read(signing.submit.api(), timeout: signing.duration)
      let checkpoint: ShardCheckpointDocument? = document.checkpoints.first { $0.number == number }
      guard checkpoint?.state == "posted", let hash: Digest = checkpoint?.hash.flatMap({ Digest(hex: $0) }) else {
        let state: String = checkpoint?.state ?? (number <= document.shard.accepted ? "accepted" : "not signed yet")
        throw CommandFailure(
          .failed, "checkpoint \(number) is \(state), but only a posted one can be challenged",
          hint: "see `novation shard status --shard \(document.shard.name)`")
      }
      try await signing.send(
        .challenge(CheckpointID(shard: id, number: number, hash: hash)),
        adding: ReceiptFacts(note: "\(HumanText.decimal(document.terms.stake)) USD are at stake until the verdict"))
    }
  }
}
