// `novation vault attest` from start to stop.
//
// The attester tells the network what the vault has done: which deposits have arrived, and which withdrawals were paid or
// never can be. It keeps no state. Each pass reads the vault and the books again and sends what is missing, so it may be killed
// at any moment. A pass that cannot read everything sends nothing.

import ClearingModel
public import Client
import Ethereum
import Logging
public import Platform
public import Primitives
import ServiceKit
public import ServiceRuntime

public struct VaultAttester: Sendable {
  private static let name: String = "vault attester"
  private static let subject: String = "vault"
  /// How often an idle attester looks at its key's seat.
  private static let standingInterval: Instant = Duration64.minute
  private static let passTimeMax: Instant = 10 * Duration64.minute

  private let vault: VaultContract
  private let nodes: NodePool
  private let key: any KeyHolder
  private let interval: Instant

  /// `interval` is the pause between two passes.
  public init(vault: VaultContract, nodes: NodePool, key: any KeyHolder, interval: Instant) {
    self.vault = vault
    self.nodes = nodes
    self.key = key
    self.interval = interval
  }

  /// Runs until the task is cancelled. Nothing that a node says ends it.
  public func run(_ settings: ServiceRuntime.Settings) async throws {
    let runtime = ServiceRuntime(Self.name, using: [nodes], settings)
    try await runtime.run {
      runtime.announceStart(["vault": "\(vault.address)", "key": "\(key.publicKey.hex)"])
      try await work(in: runtime)
    }
  }

  public func check() async -> ServiceCheck {
    await ServiceCheck([nodes]) { health in
      let api = nodes.api
      do {
        _ = try await Standing.hasSeat(key.publicKey, at: api)
        health.clear("key")
      } catch {
        health.report("key", error)
      }
      let pass = try await AttesterPass(vault, api)
      let vaultKey = try await VaultKey.read(of: vault, in: pass.survey, at: api)
      raiseWarnings(about: pass.survey, finalized: pass.survey.start, key: vaultKey, health)
      // A new vault stays frozen until its attesters and watchers run, and a freeze does not stop an attester's work.
      if pass.survey.report.successor == nil { health.clear(VaultWarning.Subject.frozen.rawValue) }
    }
  }

  private func work(in runtime: ServiceRuntime) async throws {
    var sender = AttestationSender(key: key, log: runtime.log)
    var pace = AttesterPace(interval: interval)
    var hasSeat = false
    var nextStandingCheck: Instant = 0
    let retries = min(interval, Duration64.second)...interval
    try await runtime.loop(Self.subject, needing: [nodes], retries: retries, stuckAfter: Self.passTimeMax) {
      var survey: VaultSurvey?
      var finalized: EthereumBlock?
      var pass: AttesterPass?
      defer {
        let metrics = VaultMetrics.text(of: survey, finalized: finalized, pass: pass, sent: sender.counts)
        runtime.publish(status: Self.status(after: pass, hasSeat: hasSeat), metrics: metrics)
      }
      let api = nodes.api
      let found: AttesterPass
      do {
        found = try await AttesterPass(vault, api)
      } catch {
        // A node drops the state of the finalized block when finality is late. Nothing can be attested then, but a shortfall or
        // an announcement must still raise its alert.
        survey = try? await VaultSurvey(vault, api, from: .latest)
        guard let survey else { throw error }
        finalized = try? await vault.block(.finalized)
        let vaultKey = try? await VaultKey.read(of: vault, in: survey, at: api)
        raiseWarnings(about: survey, finalized: finalized, key: vaultKey, runtime.health)
        try await Task.sleep(for: .nanoseconds(AttesterPace.rest(afterReading: survey.booksTime)))
        throw error
      }
      survey = found.survey
      finalized = found.survey.start
      pass = found

      let vaultKey = try await VaultKey.read(of: vault, in: found.survey, at: api)
      raiseWarnings(about: found.survey, finalized: found.survey.start, key: vaultKey, runtime.health)
      if Clock.monotonic >= nextStandingCheck || !found.attestations.isEmpty {
        nextStandingCheck = 0
        hasSeat = try await Standing.hasSeat(key.publicKey, at: api)
        nextStandingCheck = Clock.monotonic + Self.standingInterval
      }
      if hasSeat { try await sender.send(found.attestations, terms: found.survey.terms, to: api) }
      return .after(
        pace.pause(
          booksTime: found.survey.booksTime, nextDeposit: found.survey.holdings.deposits.next,
          hasBacklog: found.hasBacklog, now: Clock.monotonic))
    }
  }

  /// None of them stops the attester. The books can only become right again if it goes on.
  private func raiseWarnings(
    about survey: VaultSurvey, finalized: EthereumBlock?, key: VaultKey?, _ health: ServiceHealth
  ) {
    let warnings = VaultWarning.all(in: survey, finalizedSeconds: finalized?.seconds, key: key)
    for subject in VaultWarning.Subject.allCases {
      guard let warning = warnings.first(where: { $0.subject == subject }) else {
        health.clear(subject.rawValue)
        continue
      }
      health.report(
        subject.rawValue, subject.isGrave ? .funds : .external, warning.reason, detail: warning.advice)
    }
  }

  private static func status(after pass: AttesterPass?, hasSeat: Bool) -> String {
    guard let pass else { return "the finalized block has not been read" }
    guard hasSeat else { return "waiting for a seat" }
    return "at Ethereum's block \(pass.survey.start.number); \(pass.waitingDeposits) deposits and "
      + "\(pass.survey.unpaidCount) withdrawals wait"
  }
}
