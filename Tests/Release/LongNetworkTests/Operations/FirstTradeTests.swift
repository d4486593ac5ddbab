// "Create a network" of docs/running-a-node.md: its commands are counted, and followed to a fill without systemd.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct FirstTradeTests {
    private static let hosts: [String] = ["alpha", "beta", "gamma", "delta"]

    /// The commands of the page's blocks with these names.
    private func commands(_ names: String...) throws -> [String] {
      try names.flatMap { name in
        let block = try Package.runbook(name, in: "docs/running-a-node.md")
        return block.replacing("\\\n", with: "").components(separatedBy: "\n")
      }
    }

    @Test func theWayIsShort() throws {
      let others = try commands("keys", "genesis", "first-trade")
      let service = try commands("host-init", "host-genesis", "host-start")
      let (home, socket) = (try commands("home-init", "home-start"), try commands("home-socket"))
      // Installing the package is one more.
      #expect(service.count + 1 <= 4 && home.count <= 4 && others.count + socket.count <= 8)
      #expect(!(others + service + home + socket).contains { $0.contains(/[;|`]|&&|\$\(/) })
      let section = Package.text("docs/running-a-node.md").components(separatedBy: "\n## ")
        .first { $0.hasPrefix("Create a network") }
      #expect(section?.ranges(of: "```").count == 2 * 9, "a block is not counted")
    }

    @Test func fourValidatorsWithEncryptedKeysReachAFill() throws {
      let venues = try Venues(certificate: "none")
      let shell = try Shell()
      var genesis = try commands("genesis")[0]
      for (place, host) in Self.hosts.enumerated() {
        let address = "127.0.0.1:\(Ports.reserve())"
        genesis.replace("192.0.2.1\(place):7470", with: address)
        let made = try shell.run(
          commands("home-init")[0].replacing("alpha", with: host).replacing("127.0.0.1:7470", with: address))
        shell.setting += "\(host.uppercased())=\(try #require(made.firstMatch(of: /public key +(\w{64})/)).1)\n"
        shell.folder.write("\(host)/oracle.toml", venues.redirecting(shell.folder.read("\(host)/oracle.toml")))
        #expect(!shell.folder.read("\(host)/keys/identity.key").contains("secret ="))
      }
      try #require(genesis.ranges(of: "@127.0.0.1:").count == genesis.count { $0 == "@" })
      #expect(try shell.run(commands("keys")[0]).matches(of: /encrypted +yes/).count == 4)
      let created = try shell.run(genesis)
      let answer = created.wholeMatch(of: /these choices can never be changed:\n(?:\w+  .+\n){4}(\w{64}\n)/)
      let chain = try #require(answer, "a protected genesis gets no warning: \(created)").1
      shell.setting += "CHAIN=\(chain)" + (try commands("home-socket")[0]) + "\n"
      for host in Self.hosts {
        for command in try commands("home-start") { try shell.run(command.replacing("alpha", with: host)) }
      }

      let api = API(socket: shell.folder.path("alpha/novation.sock"))
      var call = JSON.null
      let isOpen = Moment.wait {
        let all = api.get("/v1/instruments?consistency=local&kind=call&strike=100000").json["instruments"].list
        call = all.max { $0["expiry"].text < $1["expiry"].text } ?? .null
        return call["markPrice"].decimal != nil && call["state"].text == "open"
      }
      try #require(isOpen, "\(shell.folder.read("log").suffix(4000))")
      let price = Int(Double(call["markPrice"].text) ?? 0) / 5 * 5
      shell.setting += "CALL=\(call["name"].text) PRICE=\(price)\n"
      let printed = try commands("first-trade").map { try shell.run($0) }
      #expect(printed[2].contains("100000") && printed[4].contains(/\sbuy +0\.1 +0 +filled/), "\(printed)")
      #expect(api.get("/v1/instruments/\(call["name"].text)").json["instrument"]["openInterest"].text == "0.100")
      #expect(api.get("/v1/genesis").json["network"].text == "main")
      #expect(api.get("/v1/instruments?underlying=ETH").json["instruments"].list.count > 100)

      let proposal = try Package.runbook("propose", in: "docs/governance.md").replacing("sudo ", with: "")
      // This node is not installed, and the page of release 0.6.0 names the installed key.
      let local =
        Package.hasTodaysManual
        ? proposal + " --config alpha/novation.toml" : proposal.replacing("/etc/novation", with: "alpha/keys")
      #expect(try shell.run(local).contains("300 -> 400"))

      // The rest changes the command of today's page.
      guard Package.hasTodaysManual else { return }

      // A node keeps its genesis, and an unprotected one is called that.
      let other = genesis.replacing("genesis.json", with: "other.json").replacing(
        "--name", with: "--no-protected --name")
      for command in [other, "novation genesis check other.json", "novation genesis show other.json"] {
        #expect(try shell.run(command).contains("warning: this genesis is unprotected"))
      }
      #expect(try shell.run("! novation genesis install - --home beta < other.json").contains("was not replaced"))
      #expect(try shell.run("! novation genesis install other.json --home beta --chain $CHAIN").contains(", not of"))
    }
  }
}

/// An operator's terminal, in a folder of its own. What runs in the background is killed when the last reference goes.
private final class Shell {
  let folder: TemporaryFolder
  /// Runs before each command.
  var setting: String
  private var background: [Process] = []

  init() throws {
    folder = try #require(TemporaryFolder())
    folder.write("password", "what the operator would type\n")
    let bin = URL(fileURLWithPath: try #require(Program.path)).deletingLastPathComponent().path
    setting = "set -eu; cd \(folder.directory); export PATH=\(bin):$PATH HOME=$PWD NO_COLOR=1 \(Program.loopbackOnly)\n"
  }

  deinit {
    for process in background where process.isRunning { kill(process.processIdentifier, SIGKILL) }
    _ = Moment.wait { !background.contains { $0.isRunning } }
    folder.remove()
  }

  /// Requires success, and returns all that the command printed.
  @discardableResult func run(_ command: String) throws -> String {
    guard !command.hasSuffix(" &") else {
      let process = Process()
      process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
      process.arguments =
        ["-i"] + Program.commonVariables + ["bash", "-c", "\(setting)exec \(command.dropLast()) 2>>log"]
      try process.run()
      background.append(process)
      return ""
    }
    let password =
      command.contains(/--key |key new/) && !command.contains("--password-file") ? " --password-file password" : ""
    let result = Program.runTool(["bash", "-c", "\(setting)\(command)\(password) 2>&1"])
    try #require(result.code == 0, "\(command)\n\(result.summary)\n\(folder.read("log").suffix(3000))")
    return result.output
  }
}
