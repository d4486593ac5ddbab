// Debian's nginx, running deploy/examples/nginx.conf in front of a trading listener, with a certificate made for the test.

import Foundation
import Glibc
import Testing

final class Nginx {
  enum Certificate {
    /// For localhost, 127.0.0.1, ::1 and every name in novation.test.
    case good
    case expired
    case otherHost
    /// For 127.0.0.1, but for no name.
    case addressOnly
    /// Like `good`, with other kinds of key.
    case ed25519, p521
    /// For localhost, without alternative names.
    case commonName
  }

  static let executable: String? = {
    let path: String = (ProcessInfo.processInfo.environment["PATH"] ?? "") + ":/usr/sbin"
    let files: [String] = path.split(separator: ":").map { "\($0)/nginx" }
    return files.first { access($0, X_OK) == 0 }
  }()

  static let hasIPv6 = TemporaryFolder.contents(of: "/proc/net/if_inet6").contains(
    String(repeating: "0", count: 31) + "1")

  let port = Socket.freePort()
  private let folder: TemporaryFolder
  private let process = Process()

  var url: String { "https://localhost:\(port)" }
  /// The authority that signed the server's certificate.
  var caFile: String { folder.path("ca.pem") }
  var certificateFile: String { folder.path("fullchain.pem") }
  var keyFile: String { folder.path("privkey.pem") }
  /// For any client command.
  var options: [String] { ["--node", url, "--ca-file", caFile] }
  var log: Comment { Comment(rawValue: folder.read("error.log")) }

  /// `upstream` is the "host:port" of `trading.listen`, with or without "http://". Call `stop` when done.
  init(upstream: String, certificate: Certificate = .good) throws {
    folder = try #require(TemporaryFolder())
    do {
      try issue(certificate)
      try configure(upstream: upstream.replacing("http://", with: ""))
      process.executableURL = URL(fileURLWithPath: try #require(Self.executable, "nginx is not installed"))
      process.arguments = ["-p", folder.directory, "-c", folder.path("main.conf"), "-e", folder.path("error.log")]
      try process.run()
      try #require(Moment.wait { !process.isRunning || Socket(loopbackPort: UInt16(port)) != nil }, log)
      try #require(process.isRunning, log)
    } catch {
      stop()
      throw error
    }
  }

  func stop() {
    if process.isRunning {
      kill(process.processIdentifier, SIGKILL)
      _ = Moment.wait { !process.isRunning }
    }
    folder.remove()
  }

  /// Changes only what the example tells an operator to change, and its addresses.
  private func configure(upstream: String) throws {
    var site = Package.text("deploy/examples/nginx.conf")
    let changes = [
      ("server 127.0.0.1:7490;", "server \(upstream);"), ("listen 443 ", "listen 127.0.0.1:\(port) "),
      ("listen [::]:443 ssl;", Self.hasIPv6 ? "listen [::1]:\(port) ssl;" : ""), ("node.example.org", "localhost"),
      ("/etc/ssl/novation", folder.directory),
    ]
    for (old, new) in changes {
      try #require(site.contains(old), "the example has no \(old)")
      site = site.replacing(old, with: new)
    }
    folder.write("novation.conf", site)
    let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path \(folder.path($0));" }
    folder.write(
      "main.conf",
      """
      daemon off;
      master_process off;
      pid \(folder.path("pid"));
      error_log \(folder.path("error.log"));
      events { worker_connections 768; }
      http {
        access_log off;
        gzip on;
        gzip_types application/json;
        \(temporary.joined(separator: " "))
        include \(folder.path("novation.conf"));
      }
      """)
  }

  private func issue(_ certificate: Certificate) throws {
    func openssl(_ command: String) throws {
      let result = Program.runTool(
        ["-C", folder.directory, "openssl"] + command.split(separator: " ").map(String.init))
      try #require(result.code == 0, result.summary)
    }
    let names =
      switch certificate {
      case .good, .expired, .ed25519, .p521: "DNS:localhost,DNS:*.novation.test,IP:127.0.0.1,IP:::1"
      case .otherHost: "DNS:node.invalid"
      case .addressOnly: "IP:127.0.0.1"
      case .commonName: ""
      }
    let newKey = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    folder.write("names", names.isEmpty ? "basicConstraints=CA:FALSE\n" : "subjectAltName=\(names)\n")
    try openssl("req -x509 \(newKey) -keyout ca.key -out ca.pem -subj /CN=authority -days 2")
    let serverKey =
      certificate == .ed25519
      ? "-newkey ed25519 -nodes" : newKey.replacing("256", with: certificate == .p521 ? "521" : "256")
    try openssl("req \(serverKey) -keyout privkey.pem -out request.pem -subj /CN=localhost")
    try openssl(
      "x509 -req -in request.pem -CA ca.pem -CAkey ca.key -set_serial 1 -extfile names -out fullchain.pem -days "
        + (certificate == .expired ? "0" : "2"))
    // It is valid only in the second in which it was made.
    if certificate == .expired { usleep(1_100_000) }
  }
}

extension Trait where Self == ConditionTrait {
  static var needsNginx: ConditionTrait { .enabled(if: Nginx.executable != nil, "nginx is not installed") }
}

extension Devnet {
  /// The URL of a node's trading listener, on a network that was started with `--trading`.
  func url(_ node: Int) -> String { document["nodes"][node]["url"].text }
}
