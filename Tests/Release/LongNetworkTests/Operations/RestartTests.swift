// How the node and the services end under a service manager, whose units restart them after everything but exit code 2.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RestartTests {
    @Test func onlyAWrongCommandLineEndsAServiceForGood() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let unmounted = devnet.folder.path("unmounted/file")
      let key = ["--key", devnet.keyPath("alice")]
      let relay = ["link", "relay", "--from", devnet.socket(0)] + key
      let prove = ["private", "prove", "0", "--every", "2s"] + key
      let link = devnet.folder.path("same.sock")
      try #require(symlink(devnet.socket(0), link) == 0)
      for (arguments, cause, codeOfService) in [
        (relay + ["--to", "https://127.0.0.1:9", "--ca-file", unmounted], "--ca-file", Int32(1)),
        (prove + ["--node", "https://127.0.0.1:9", "--ca-file", unmounted], "error: --ca-file", 1),
        (prove + ["--socket", devnet.socket(0), "--out", unmounted], "error: --out", 1),
        (relay + ["--to", link], "both nodes belong to one network", 1),
        (relay + ["--to", link, "--no-such-option"], "--no-such-option", 2),
      ] {
        #expect(try LaunchedProcess(arguments, in: devnet.folder).exitCode == 2, "\(cause)")
        let service = try LaunchedProcess(arguments, isManaged: true, in: devnet.folder)
        #expect(service.exitCode == codeOfService && service.log.contains(cause), service.summary)
      }
    }

    @Test func `DUP-4: a duplicate instance is not restarted`() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      try #require(devnet.signal(SIGTERM, 0))
      let copy = devnet.directory + "/copy"
      try #require(Program.runTool(["cp", "-a", devnet.home(0), copy]).code == 0)
      try TemporaryFolder.contents(of: copy + "/novation.toml").replacing(devnet.home(0), with: copy)
        .replacing(/\nlisten = "127.0.0.1:\d+"/, with: "\nlisten = \"127.0.0.1:0\"")
        .write(toFile: copy + "/novation.toml", atomically: true, encoding: .utf8)
      try #require(devnet.restart(0).code == 0 && devnet.advances([0]), devnet.logs())
      for isManaged in [false, true] {
        let twin = try LaunchedProcess(
          ["start", "--config", copy + "/novation.toml"], isManaged: isManaged, in: devnet.folder)
        #expect(twin.exitCode == (isManaged ? 2 : 1) && twin.log.contains("one process only"), twin.summary)
      }
    }

    @Test func aNodeWaitsFromItsThirdFailureInARow() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let program = try #require(Program.path)
      func stop(_ result: String, status: String = "1") -> String {
        Program.runTool(
          ["SERVICE_RESULT=\(result)", "EXIT_STATUS=\(status)", program]
            + ["pause-after-failure", "--record", folder.path("failures")]
        ).error
      }
      #expect(stop("exit-code") == "" && stop("oom-kill") == "")
      #expect(stop("watchdog").contains("its next start waits 5 s"))
      #expect(stop("success") == "" && stop("exit-code") == "" && stop("signal") == "")
      #expect(stop("exit-code", status: "2") == "")
      // The last of these failures was an hour before the boot.
      folder.write("failures", "5 -3600000000000\n")
      #expect(stop("exit-code") == "" && folder.read("failures").hasPrefix("1 "))
    }
  }
}
