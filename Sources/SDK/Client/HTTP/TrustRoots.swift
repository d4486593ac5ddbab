// The certificate authorities that an https:// server's certificate may come from.

import Glibc
import NIOCore
import NIOSSL
import Platform

public struct TrustRoots: Sendable {
  /// Why a file cannot be used, with its path.
  public struct InvalidFile: Error, Equatable, CustomStringConvertible {
    public let description: String
  }

  private static let fileBytesMax: Int = 4 << 20

  /// The file that `SSL_CERT_FILE` names, or else the distribution's bundle. Loaded once, for the first connection.
  public static let system: TrustRoots = TrustRoots(loaded: nil)

  private static let systemContext: Result<NIOSSLContext, InvalidFile> = Result { () throws(InvalidFile) in
    guard let path = getenv("SSL_CERT_FILE").map({ String(cString: $0) }), !path.isEmpty else {
      guard !FileAccess.names(in: "/etc/ssl/certs").isEmpty || FileAccess.exists("/etc/pki/tls/certs/ca-bundle.crt")
      else {
        throw InvalidFile(description: "this system has no certificate authorities; install ca-certificates")
      }
      return try makeContext(.default, source: "the system's certificate authorities")
    }
    return try load(path)
  }

  private let loaded: NIOSSLContext?

  /// Trusts the PEM certificates in this file, and no others.
  public init(file: String) throws(InvalidFile) { loaded = try Self.load(file) }

  private init(loaded: NIOSSLContext?) { self.loaded = loaded }

  func context() throws(InvalidFile) -> NIOSSLContext {
    if let loaded { return loaded }
    return try Self.systemContext.get()
  }

  private static func load(_ path: String) throws(InvalidFile) -> NIOSSLContext {
    let bytes: [UInt8]
    do {
      bytes = try FileAccess.read(path, limit: fileBytesMax)
    } catch {
      throw InvalidFile(description: error.description)
    }
    guard !bytes.isEmpty, let certificates = try? NIOSSLCertificate.fromPEMBytes(bytes), !certificates.isEmpty else {
      throw InvalidFile(description: "\(printable(path)) does not contain valid PEM certificates")
    }
    return try makeContext(.certificates(certificates), source: printable(path))
  }

  private static func makeContext(_ roots: NIOSSLTrustRoots, source: String) throws(InvalidFile) -> NIOSSLContext {
    var configuration: TLSConfiguration = .makeClientConfiguration()
    configuration.minimumTLSVersion = .tlsv12
    configuration.certificateVerification = .fullVerification
    configuration.trustRoots = roots
    configuration.applicationProtocols = ["http/1.1"]
    configuration.shutdownTimeout = .milliseconds(250)
    do {
      return try NIOSSLContext(configuration: configuration)
    } catch {
      throw InvalidFile(description: "cannot load \(source): \(error)")
    }
  }
}
