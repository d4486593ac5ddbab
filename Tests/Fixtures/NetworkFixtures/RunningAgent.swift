// OpenSSH's agent, on a socket of the test's own. The environment's agent is never used.

import Foundation
import Glibc
import Testing

final class RunningAgent {
  static let executable: String = "/usr/bin/ssh-agent"

  let folder: TemporaryFolder
  private let process: Process = Process()

  var socket: String { folder.path("agent") }

  private var environment: [String] {
    [
      "SSH_AUTH_SOCK=\(socket)", "SSH_ASKPASS=\(folder.path("ask"))", "SSH_ASKPASS_REQUIRE=force",
      "HOME=\(folder.directory)",
    ]
  }

  init() throws {
    folder = try #require(TemporaryFolder())
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = ["-i", "PATH=/usr/bin:/bin"] + environment + [Self.executable, "-D", "-a", socket]
    process.standardOutput = FileHandle.nullDevice
    process.standardError = FileHandle.nullDevice
    try process.run()
    try #require(Moment.wait { Socket(unix: socket) != nil }, "ssh-agent did not start")
  }

  func signal(_ number: Int32) { if process.isRunning { kill(process.processIdentifier, number) } }

  func tearDown() {
    signal(SIGKILL)
    folder.remove()
  }

  /// What the person does at each prompt, as a shell script.
  func onPrompt(_ script: String) {
    folder.write("ask", "#!/bin/sh\n\(script)\n")
    chmod(folder.path("ask"), 0o700)
  }

  /// A new key that only the agent has afterwards. Returns the line of its public key.
  @discardableResult func add(_ comment: String, type: String = "ed25519", options: [String] = []) throws -> String {
    let file = folder.path("new")
    defer { for path in [file, file + ".pub"] { unlink(path) } }
    try tool(["ssh-keygen", "-q", "-t", type, "-N", "", "-C", comment, "-f", file])
    try tool(["ssh-add"] + options + [file])
    return folder.read("new.pub").trimmingCharacters(in: .newlines)
  }

  @discardableResult func tool(_ arguments: [String]) throws -> String {
    let result = Program.runTool(environment + arguments)
    try #require(result.code == 0, result.summary)
    return result.output
  }

  /// A command of the product that can reach this agent.
  func run(_ arguments: [String]) -> Program.Result {
    Program.atFreshPrices { Program.runTool(environment + [Program.path ?? "novation"] + arguments) }
  }
}

extension Trait where Self == ConditionTrait {
  static var needsAgent: ConditionTrait {
    .enabled(if: access(RunningAgent.executable, X_OK) == 0, "ssh-agent is not installed")
  }
}
