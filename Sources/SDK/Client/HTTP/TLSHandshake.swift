// The TLS handshake of a client connection. It completes before a request is written, so a failure means that nothing was
// sent.

import NIOCore
import NIOSSL
import NIOTLS
import Platform
import Primitives

/// Belongs to the channel's event loop.
final class TLSHandshake: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  enum Failure: Error {
    case untrusted, wrongHost, notTLS, closed, timedOut
    case other(String)
  }

  private let host: String
  /// Behind an https:// proxy the pipeline has two.
  private weak var tls: NIOSSLClientHandler?
  private var promise: EventLoopPromise<Void>?

  private init(host: String, tls: NIOSSLClientHandler, promise: EventLoopPromise<Void>) {
    self.host = host
    self.tls = tls
    self.promise = promise
  }

  /// Adds TLS to a connected channel. The future fails with a `Failure`. `verify` replaces the check of the chain.
  static func start(
    on channel: any Channel, host: String, context: NIOSSLContext, deadline: NIODeadline,
    verify: NIOSSLCustomVerificationCallback? = nil
  ) -> EventLoopFuture<Void> {
    let promise: EventLoopPromise<Void> = channel.eventLoop.makePromise()
    let expiry: Scheduled<Void> = channel.eventLoop.scheduleTask(deadline: deadline) { promise.fail(Failure.timedOut) }
    promise.futureResult.whenComplete { _ in expiry.cancel() }
    promise.futureResult.whenFailure { _ in channel.close(promise: nil) }
    // RFC 6066, section 3: the server name is never an address, and has no trailing dot.
    let name: String = host.hasSuffix(".") ? String(host.dropLast()) : host
    let serverName: String? = Endpoint.isNumeric(name) ? nil : name
    do {
      guard channel.isActive else { throw Failure.closed }
      let tls: NIOSSLClientHandler =
        try verify.map {
          try NIOSSLClientHandler(context: context, serverHostname: serverName, customVerificationCallback: $0)
        } ?? NIOSSLClientHandler(context: context, serverHostname: serverName)
      let handshake = TLSHandshake(host: name, tls: tls, promise: promise)
      try channel.pipeline.syncOperations.addHandler(handshake)
      try channel.pipeline.syncOperations.addHandler(tls, position: .before(handshake))
    } catch {
      promise.fail(classify(error))
    }
    return promise.futureResult
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .handshakeCompleted = event as? TLSUserEvent {
      // The event goes no further: the next handshake, which may already have begun, would take it for its own.
      return finish(tls?.peerCertificate.map(namesHost) == true ? .success(()) : .failure(Failure.wrongHost))
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    finish(.failure(Self.classify(error)))
    context.fireErrorCaught(error)
  }

  func channelInactive(context: ChannelHandlerContext) {
    finish(.failure(Failure.closed))
    context.fireChannelInactive()
  }

  private func finish(_ result: Result<Void, any Error>) { promise.take()?.completeWith(result) }

  /// NIOSSL's own check refuses names with an underscore, and accepts a certificate for the address that the socket is
  /// connected to: a proxy's, or one from a forged DNS answer.
  private func namesHost(_ certificate: NIOSSLCertificate) -> Bool {
    let names = certificate._subjectAlternativeNames()
    let address = Endpoint.addressBytes(host)
    let parent = host.drop { $0 != "." }
    let accepted = [host] + (address == nil && parent.dropFirst().contains(".") ? ["*" + parent] : [])
    guard !names.isEmpty else {
      // The common name counts only without alternative names. NIOSSL shows it only in the description.
      let parts = certificate.description.lowercased().split(
        separator: ";common_name=", omittingEmptySubsequences: false)
      return parts.count == 2 && accepted.contains { parts[1] == $0 + ">" }
    }
    return names.contains { name in
      if let address { return name.nameType == .ipAddress && name.contents.elementsEqual(address) }
      return name.nameType == .dnsName && accepted.contains(String(decoding: name.contents, as: UTF8.self).lowercased())
    }
  }

  private static func classify(_ error: any Error) -> Failure {
    if let failure = error as? Failure { return failure }
    if error is IOError { return .closed }
    // BoringSSL's reason codes are available only as text.
    let text: String = "\(error)"
    if text.contains("CERTIFICATE_VERIFY_FAILED") { return .untrusted }
    if text.contains("WRONG_VERSION_NUMBER") { return .notTLS }
    if text.contains("EOF during handshake") { return .closed }
    let reason: Substring? = text.split(separator: "OPENSSL_internal:").dropFirst().first?.prefix { $0 != " " }
    return .other(reason.map { $0.lowercased().replacing("_", with: " ") } ?? printable(text))
  }

  /// What is wrong with the dates of a certificate, if anything.
  static func dateProblem(of certificate: NIOSSLCertificate) -> String? {
    let now: Int = Int(Clock.wall / Duration64.second)
    func text(_ seconds: Int) -> String {
      ISO8601.format(Int64(min(max(seconds, 0), Int(Int64.max / Duration64.second))) * Duration64.second)
    }
    if certificate.notValidAfter < now { return "its certificate expired at \(text(certificate.notValidAfter))" }
    guard certificate.notValidBefore > now else { return nil }
    return "its certificate is not valid before \(text(certificate.notValidBefore))"
  }
}
