// `novation shard status|wait`: what an anchor knows of its shards.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

extension ShardCommand {
  struct Status: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "status", abstract: "List an anchor's shards and registrations, or show one shard.",
      discussion: "On a node of a shard, it shows what has arrived from the anchor and what was sent back.")
    @Option(help: "Name or chain ID of a shard. (default: list all)", transform: IDArgument.read) var shard: String?
    @Option(help: "Also show what this owner has withdrawn or been paid: a key name or an account ID.")
    var owner: String?
    @OptionGroup var socket: SocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let account: AccountID? = try owner.map { try KeyLocator(socket: socket.socket).account($0) }
      let (duration, output): (Duration, Terminal) = (timeout.timeout.duration, .output)
      guard let shard else {
        let list: ShardsDocument = try await socket.api.shards(owner: account, timeout: duration)
        return json.json ? output.line(JSONText.render(list)) : output.show(ShardView.render(list, output.style))
      }
      let one: ShardDocument = try await socket.api.shard(shard, owner: account, timeout: duration)
      json.json ? output.line(JSONText.render(one)) : output.show(ShardView.render(one, output.style))
    }
  }

  struct Wait: AsyncParsableCommand {
    enum Goal: String, WordArgument { case signed, accepted, finished }

    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "wait",
      abstract: "Wait until a checkpoint covers everything sent so far, or a closed shard can pay out.",
      discussion: """
        With signed or accepted, the command waits for a checkpoint in that state that is later than its own start \
        and has executed all earlier deposits and forced actions. It fails if the shard closes first. With \
        finished, it waits until the shard has closed and its payouts are fixed.
        """)
    @OptionGroup var shard: ShardOption
    @Option(help: "What to wait for.") var until: Goal = .accepted
    @Option(help: ArgumentHelp("Maximum time to wait.", valueName: "time")) var timeout: String = "2h"
    @OptionGroup var socket: SocketOption
    @OptionGroup var json: JSONFlag

    private static let readTimeout: Duration = .seconds(30)

    func validate() throws {
      guard let span: Int64 = TimeSpan.parse(timeout), span >= Duration64.second else {
        throw ValidationError("--timeout is \"\(timeout)\", but must be a duration of at least 1s, such as 20m.")
      }
    }

    func run() async throws {
      let start: Timestamp = Clock.wall
      let deadline: Int64 = Clock.monotonic.saturatingAdding(TimeSpan.parse(timeout) ?? 0)
      let api: NodeAPI = socket.api
      var document: ShardDocument = try await shard.read(api, timeout: Self.readTimeout)
      let messages: UInt64 = document.shard.messagesSent
      let progress: Progress = Progress(printable(document.shard.name))
      defer { progress.finish() }
      while try !isReached(document, after: start, messages: messages) {
        guard Clock.monotonic < deadline else {
          throw CommandFailure(.unknown, "still waiting after \(timeout): \(ShardView.progress(document.shard))")
        }
        progress.update(ShardView.progress(document.shard))
        try await Task.sleep(for: .milliseconds(250))
        document = try await api.shard(document.shard.id, timeout: Self.readTimeout)
      }
      progress.finish()
      let line: String = printable("\(document.shard.name): \(ShardView.progress(document.shard))")
      Terminal.output.line(json.json ? JSONText.render(document) : line)
    }

    private func isReached(_ document: ShardDocument, after start: Timestamp, messages: UInt64) throws -> Bool {
      let summary: ShardSummary = document.shard
      if until == .finished { return summary.state == "finished" }
      let number: UInt64 = until == .signed ? summary.signed : summary.accepted
      if let checkpoint: ShardCheckpointDocument = document.checkpoints.first(where: { $0.number == number }),
        checkpoint.state != "void", checkpoint.messagesExecuted ?? 0 >= messages,
        let time: Timestamp = checkpoint.time.flatMap({ try? TypedTime($0).time }), time >= start
      {
        return true
      }
      // A shard that has just closed may still have checkpoints to decide.
      guard summary.closure != nil, summary.state != "closed" else { return false }
      throw CommandFailure(
        .failed, "\(summary.name) is \(ShardView.state(summary))", hint: "claim your money with `novation shard exit`")
    }
  }
}
