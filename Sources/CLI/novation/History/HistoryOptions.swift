// What the commands on an account's history share: which account, and reads that wait for the node's index.

import ArgumentParser
import Client
import Platform
import Primitives

struct HistoryOptions: ParsableArguments {
  @Argument(help: "Key name or account ID (64 hexadecimal digits).") var account: String?
  @Option(help: "Use this key's account instead; no password is needed.", completion: .file()) var key: String?
  @OptionGroup var principal: PrincipalOption
  @OptionGroup var socket: SocketOption

  func validate() throws {
    if (account == nil) == (key == nil) { throw ValidationError("Give either an account or --key.") }
  }

  func accountID() throws -> AccountID {
    let keys: KeyLocator = KeyLocator(socket: socket.socket)
    let owner: PublicKey =
      try key.map { try keys.load($0).file.publicKey } ?? PublicKey(words: keys.account(account ?? "").words)
    return try principal.account(socket: socket.socket, key: owner) ?? AccountID(owner)
  }

  /// A node builds its index on the first request, which can take minutes. The timeout is for each answer.
  func read(_ path: RequestPath, timeout: Duration) async throws -> JSONValue {
    let progress: Progress = Progress("indexing")
    defer { progress.finish() }
    while true {
      let reply: HTTPReply
      do {
        reply = try await socket.api.sendPatiently(.get(path.description), timeout + .seconds(9))
      } catch {
        throw NodeAPI.failure(error)
      }
      if reply.status == 200, let document = JSONText.parse(JSONValue.self, reply.body) { return document }
      let refusal: (code: String, failure: CommandFailure) = NodeAPI.refusal(reply)
      guard refusal.code == "indexing" else { throw refusal.failure }
      progress.update(refusal.failure.message)
      try await Task.sleep(for: .milliseconds(200))
    }
  }
}

/// A date, or a date with a time of day.
struct DateArgument: TypedArgument {
  let value: TypedTime

  init(typed text: String) throws(TypedValueError) { value = try TypedTime(text) }
}
