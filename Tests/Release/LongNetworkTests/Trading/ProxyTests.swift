// The client through proxies, and against the TLS setups that curl accepts.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .needsNginx, TradingDevnetTrait()) final class ProxyTests {
    private let devnet: Devnet
    private var proxies: [Process] = []

    init() throws { devnet = try Devnet.current() }

    deinit { for proxy in proxies where proxy.isRunning { kill(proxy.processIdentifier, SIGKILL) } }

    /// Returns its port. It lists its targets in the file "targets".
    private func startProxy(_ tls: [String] = []) throws -> Int {
      let (process, port) = (Process(), Socket.freePort())
      devnet.folder.write("targets", "")
      process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
      process.arguments = ["python3", Package.path("Tests/EndToEnd/Proxies/proxy.py"), String(port)] + tls
      process.standardOutput = FileHandle(forWritingAtPath: devnet.folder.path("targets"))
      try process.run()
      proxies.append(process)
      try #require(Moment.wait { Socket(loopbackPort: UInt16(port)) != nil })
      return port
    }

    private func status(_ options: [String], _ environment: String...) throws -> Program.Result {
      Program.runTool(environment + [try #require(Program.path), "status"] + options)
    }

    @Test(arguments: [Nginx.Certificate.ed25519, .p521, .commonName]) func unusualCertificatesWork(
      kind: Nginx.Certificate
    )
      throws
    {
      let server = try Nginx(upstream: devnet.url(0), certificate: kind)
      defer { server.stop() }
      let result = try status(server.options)
      #expect(result.code == 0, result.summary)
      #expect(
        try status(["--node", "https://127.0.0.1:\(server.port)", "--ca-file", server.caFile]).code
          == (kind == .commonName ? 3 : 0))
    }

    @Test func rootsComeFromADirectoryOrAFileThatWindowsSaved() throws {
      let server = try Nginx(upstream: devnet.url(0))
      defer { server.stop() }
      let root = TemporaryFolder.contents(of: server.caFile)
      try FileManager.default.createDirectory(atPath: devnet.folder.path("roots"), withIntermediateDirectories: true)
      devnet.folder.write("roots/1a2b3c4d.0", "\u{feff}" + root.replacing("\n", with: "\r\n"))
      #expect(try status(["--node", server.url]).code == 3)
      #expect(try status(["--node", server.url], "SSL_CERT_DIR=/nonexistent:" + devnet.folder.path("roots")).code == 0)
      #expect(try status(["--node", server.url, "--ca-file", devnet.folder.path("roots/1a2b3c4d.0")]).code == 0)
      let notRoot = try status(["--node", server.url, "--ca-file", server.certificateFile])
      #expect(notRoot.code == 3 && notRoot.error.contains("must hold the root"), notRoot.summary)
    }

    @Test(arguments: ["http", "https", "socks5h"]) func aProxyCarriesTheConnection(scheme: String) throws {
      let server = try Nginx(upstream: devnet.url(0))
      defer { server.stop() }
      let port = try startProxy(scheme == "https" ? [server.certificateFile, server.keyFile] : [])
      let (proxy, roots) = ("\(scheme)://trader:p%40ss@localhost:\(port)", "SSL_CERT_FILE=" + server.caFile)
      let secure = try status(
        ["--node", "https://trading_1.novation.test:\(server.port)"], "HTTPS_PROXY=" + proxy, roots)
      #expect(secure.code == 0, secure.summary)
      let plain = try status(["--node", devnet.url(0)], "ALL_PROXY=" + proxy, roots)
      #expect(plain.code == 0, plain.summary)
      #expect(Set(devnet.folder.read("targets").split(separator: "\n")) == ["trading_1.novation.test", "127.0.0.1"])

      // The certificate is also for the proxy's address, which must not count.
      let other = try status(["--node", "https://other.test:\(server.port)"], "HTTPS_PROXY=" + proxy, roots)
      #expect(other.code == 3 && other.error.contains("not valid for other.test"), other.summary)
      let wrong = try status(server.options, "https_proxy=" + proxy.replacing("p%40ss", with: "hunter2"), roots)
      #expect(wrong.code == 3 && wrong.error.contains("password") && !wrong.error.contains("hunter2"), wrong.summary)
    }
  }
}
