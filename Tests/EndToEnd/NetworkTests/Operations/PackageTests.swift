// What the package consists of besides the program: units, manual and completions, as far as a machine can judge them.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct PackageTests {
    private static let analyze = "/usr/bin/systemd-analyze"

    private func run(_ program: String, _ arguments: [String]) throws -> (code: Int32, output: String) {
      let process = Process()
      let pipe = Pipe()
      process.executableURL = URL(fileURLWithPath: program)
      process.arguments = arguments
      process.standardOutput = pipe
      process.standardError = pipe
      try process.run()
      let output = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      process.waitUntilExit()
      return (process.terminationStatus, output)
    }

    private static let timers: [String] = ["backup", "report"].flatMap { job in
      ["", "@", "-retry", "-retry@"].map { "novation-\(job)\($0).timer" }
    }
    private static let units = [
      "novation.service", "novation@.service", "novation-backup.service", "novation-backup@.service",
      "novation-report.service", "novation-report@.service",
      "novation-oracle.service", "novation-relay@.service", "novation-shard-sign@.service",
      "novation-shard-attest@.service", "novation-watch@.service", "novation-prove@.service",
      "novation-vault-attest.service", "novation-vault-watch.service", "novation-vault-pay.service",
    ]
    private static let unitPaths: [String] = units.map { "systemd/\($0)" }

    @Test(arguments: units.dropFirst(6)) func aServiceIsWatchedLimitedAndAlwaysRestarted(_ unit: String) {
      let text = Package.text("systemd/\(unit)")
      for line in ["Type=notify", "WatchdogSec=", "MemoryMax=", "Restart=always", "StartLimitIntervalSec=0"] {
        #expect(text.contains("\n" + line), "\(line)")
      }
    }

    @Test(arguments: units) func noUnitGivesUpAfterAFailure(_ unit: String) {
      let text = Package.text("systemd/\(unit)")
      #expect(text.contains("\nStartLimitIntervalSec=0\n"))
      // A job that systemd restarts never shows as failed, so a timer repeats it.
      let isJob = text.contains("\nType=oneshot\n")
      #expect(text.contains(/\nRestart=(always|on-failure)\n/) == !isJob)
      #expect(text.contains(/\nOnFailure=novation-\w+-retry(@%i)?\.timer\n/) == isJob)
    }

    /// The URL may hold an API key, and every user can read a command line.
    @Test(arguments: unitPaths.filter { $0.contains("vault") }) func noUnitPassesTheEthereumURL(_ path: String) {
      let settings = Package.text(path).split(separator: "\n").filter { !$0.hasPrefix("#") }
      #expect(settings.contains { $0.hasPrefix("EnvironmentFile=/etc/novation/vault-") })
      #expect(!settings.contains { $0.lowercased().contains("ethereum") })
    }

    @Test func noTwoSamplesListenOnOnePort() throws {
      let samples = try FileManager.default.contentsOfDirectory(atPath: Package.path("deploy/examples"))
      let ports = samples.filter { $0 != "nginx.conf" }.flatMap { sample in
        Set(Package.text("deploy/examples/\(sample)").matches(of: /listen\b.*?[01]:(\d+)/).map(\.1))
      }
      #expect(ports.count >= 8 && Set(ports).count == ports.count, "\(ports)")
    }

    @Test(.enabled(if: access(analyze, X_OK) == 0, "no systemd-analyze on this machine"), arguments: unitPaths)
    func theSandboxIsTight(_ path: String) throws {
      // The threshold is in tenths.
      let result = try run(Self.analyze, ["security", "--offline=true", "--threshold=10", Package.path(path)])
      #expect(result.code == 0, "\(result.output.suffix(3000))")
    }

    @Test(.enabled(if: access(analyze, X_OK) == 0, "no systemd-analyze on this machine"))
    func systemdUnderstandsEveryLine() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let program = try #require(Program.path)
      let names: [String] = Self.units + Self.timers
      for unit in names {
        let text = Package.text("systemd/\(unit)").replacingOccurrences(of: "/usr/bin/novation", with: program)
        folder.write(unit, text.replacingOccurrences(of: "/opt/novation-vault/bin/novation-vault", with: program))
      }
      let instances = names.map {
        folder.path($0.replacingOccurrences(of: "@.", with: "@a."))
      }
      let result = try run(Self.analyze, ["verify", "--man=no"] + instances)
      #expect(result.code == 0 && !result.output.contains(folder.directory), "\(result.output)")
    }

    @Test func everyCommandHasAPage() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let made = Program.run(["manual", "--to", folder.path("man")])
      #expect(made.code == 0, made.summary)
      let help = Program.run(["--help"]).output
      let pages = try FileManager.default.contentsOfDirectory(atPath: folder.path("man"))
      #expect(pages.count > 20)
      for command in ["start", "status", "query", "order", "backup", "restore", "doctor", "init", "genesis", "key"] {
        #expect(help.contains("\n  \(command) "))
        let page = folder.read("man/novation-\(command).1")
        #expect(page.contains(".SH SYNOPSIS\n\\fBnovation \(command)"), "\(command)")
      }
      let backup = folder.read("man/novation-backup.1")
      #expect(backup.contains("\\fB\\-\\-into <into>\\fR") && backup.contains("(default: 7)"), "\(backup)")
      for page in pages {
        let requests = folder.read("man/\(page)").split(separator: "\n").filter { $0.hasPrefix(".") }
        let known = Set(requests.map { $0.split(separator: " ")[0] })
        #expect(known.isSubset(of: [".TH", ".SH", ".TP", ".PP", ".br", ".B"]), "\(page): \(known)")
      }
    }

    @Test(arguments: ["bash", "zsh", "fish"]) func everyShellHasACompletion(_ shell: String) {
      let script = Program.run(["--generate-completion-script", shell])
      #expect(script.code == 0 && script.output.contains("backup"), script.summary)
    }

    @Test func theSamplesAreGood() throws {
      let genesis = Program.run(["genesis", "check", Package.path("deploy/examples/genesis.json")])
      #expect(genesis.code == 0, genesis.summary)
      let oracle = Program.run(["oracle", "feed", "--check", "--config", Package.path("deploy/examples/oracle.toml")])
      #expect(oracle.code == 0 && oracle.output.hasPrefix("valid: BTC, ETH"), oracle.summary)
    }
  }
}
