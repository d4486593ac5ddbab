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

  /// The file that `SSL_CERT_FILE` names, or else the distribution's bundle, and the files in the directories of
  /// `SSL_CERT_DIR`. Loaded once, for the first connection.
  public static let system: TrustRoots = TrustRoots(loaded: nil)

  private static let systemContext: Result<NIOSSLContext, InvalidFile> = Result { () throws(InvalidFile) in
    let directories = getenv("SSL_CERT_DIR").map { String(cString: $0).split(separator: ":") } ?? []
    let added = directories.flatMap { directory in
      FileAccess.names(in: String(directory)).flatMap { (try? certificates(in: "\(directory)/\($0)")) ?? [] }
    }
    if let path = getenv("SSL_CERT_FILE").map({ String(cString: $0) }), !path.isEmpty {
      return try makeContext(.certificates(certificates(in: path)), adding: added, source: printable(path))
    }
    let hasBundle =
      !FileAccess.names(in: "/etc/ssl/certs").isEmpty || FileAccess.exists("/etc/pki/tls/certs/ca-bundle.crt")
    guard hasBundle || !added.isEmpty else {
      throw InvalidFile(description: "this system has no certificate authorities; install ca-certificates")
    }
    return try makeContext(
      hasBundle ? .default : .certificates([]), adding: added, source: "the system's certificate authorities")
  }

  private let loaded: NIOSSLContext?

  /// Trusts the PEM certificates in this file, and no others.
  public init(file: String) throws(InvalidFile) {
    loaded = try Self.makeContext(.certificates(Self.certificates(in: file)), adding: [], source: printable(file))
  }

  private init(loaded: NIOSSLContext?) { self.loaded = loaded }

  /// Why a chain was refused. BoringSSL, as NIOSSL configures it, ends a chain only at a self-signed certificate.
  var refusal: String {
    "its certificate is not signed by a trusted authority"
      + (loaded == nil ? "" : ": the CA file must hold the root certificate, not only an intermediate")
  }

  func context() throws(InvalidFile) -> NIOSSLContext {
    if let loaded { return loaded }
    return try Self.systemContext.get()
  }

  private static func certificates(in path: String) throws(InvalidFile) -> [NIOSSLCertificate] {
    let bytes: [UInt8]
    do {
      bytes = TextEncoding.utf8(try FileAccess.read(path, limit: fileBytesMax))
    } catch {
      throw InvalidFile(description: error.description)
    }
    guard !bytes.isEmpty, let certificates = try? NIOSSLCertificate.fromPEMBytes(bytes), !certificates.isEmpty else {
      throw InvalidFile(description: "\(printable(path)) does not contain valid PEM certificates")
    }
    return certificates
  }

  private static func makeContext(_ roots: NIOSSLTrustRoots, adding added: [NIOSSLCertificate], source: String)
    throws(InvalidFile) -> NIOSSLContext
  {
    var configuration: TLSConfiguration = .makeClientConfiguration()
    configuration.minimumTLSVersion = .tlsv12
    // `TLSHandshake` checks the name.
    configuration.certificateVerification = .noHostnameVerification
    configuration.trustRoots = roots
    configuration.additionalTrustRoots = [.certificates(Array(Set(added)))]
    configuration.curves = [.x25519_MLKEM768, .x25519, .secp256r1, .secp384r1, .secp521r1]
    configuration.verifySignatureAlgorithms = [
      .ecdsaSecp256R1Sha256, .ecdsaSecp384R1Sha384, .ecdsaSecp521R1Sha512, .ed25519, .rsaPssRsaeSha256,
      .rsaPssRsaeSha384, .rsaPssRsaeSha512, .rsaPkcs1Sha256, .rsaPkcs1Sha384, .rsaPkcs1Sha512,
    ]
    configuration.applicationProtocols = ["http/1.1"]
    configuration.shutdownTimeout = .milliseconds(250)
    do {
      return try NIOSSLContext(configuration: configuration)
    } catch {
      throw InvalidFile(description: "cannot load \(source): \(error)")
    }
  }
}
