// Where the systemd units expect a node's files.

import Glibc

/// The files of `novation.service`, or of `novation@INSTANCE.service`.
public struct ServiceLayout: Sendable {
  public static let directory = "/etc/novation"
  public static let state = "/var/lib/novation"
  public static let account = "novation"

  public let instance: String?

  public init(instance: String?) { self.instance = instance }

  /// Of the unit that starts a node with this configuration; nil for a file that no unit has.
  public init?(configuration path: String) {
    let path = FilePaths.absolute(path)
    let name = String(FilePaths.name(of: path).dropLast(".toml".count))
    self.init(instance: name == "novation" ? nil : name)
    guard path == configuration, instance.map(Self.isInstance) ?? true else { return nil }
  }

  /// The nodes that have a configuration on this host, sorted by the file's name. An instance is told from other files, such as
  /// the feeder's, by its key or its home.
  public static var installed: [ServiceLayout] {
    FileAccess.names(in: directory).compactMap { ServiceLayout(configuration: directory + "/" + $0) }
      .filter { $0.instance == nil || FileAccess.exists($0.identity) || FileAccess.exists($0.home) }
  }

  /// The node that a command means if it names none: that of `novation.service`, or else the only instance.
  public static var standard: ServiceLayout? {
    let all = installed
    return all.count == 1 ? all[0] : all.first { $0.instance == nil }
  }

  public var configuration: String { "\(Self.directory)/\(instance ?? "novation").toml" }
  public var identity: String { "\(Self.directory)/\(instance ?? "identity").key" }
  public var password: String { "\(Self.directory)/\(instance ?? "identity").password" }
  public var genesis: String { "\(Self.directory)/genesis.json" }
  /// The price feeder's configuration. Instances have no feeder unit of their own.
  public var feeder: String? { instance == nil ? "\(Self.directory)/oracle.toml" : nil }
  public var home: String { Self.state + (instance.map { "/\($0)" } ?? "") }
  public var backups: String { Self.state + "-backup" + (instance.map { "/\($0)" } ?? "") }
  public var reports: String { Self.state + "-report" + (instance.map { "/\($0)" } ?? "") }
  public var socket: String { "/run/novation" + (instance.map { "/\($0)" } ?? "") + "/novation.sock" }
  public var unit: String { "novation" + (instance.map { "@\($0)" } ?? "") + ".service" }

  /// Whether units keep their instances' state in this directory, as in /var/lib/novation-backup.
  static func isStateRoot(_ path: String) -> Bool {
    let path = FilePaths.absolute(path)
    return ["-backup", "-report", "-shard-attest", "-shard-sign", "-watch"].contains { path == state + $0 }
  }

  /// A letter or digit, then at most 31 of letters, digits, '-' and '_': what units, paths and files all take unchanged.
  public static func isInstance(_ name: String) -> Bool {
    (1...32).contains(name.utf8.count) && name != "novation" && name != "identity" && name != "genesis"
      && name.utf8.enumerated().allSatisfy { place, byte in
        switch byte {
        case 0x30...0x39, 0x41...0x5a, 0x61...0x7a: true
        case 0x2d, 0x5f: place > 0
        default: false
        }
      }
  }
}
