// `--check`: what a service would find if it started now. It locks and sends nothing, and takes none of the
// service's ports, so it can run beside the service.

import APIModel
import Logging
import Networking
public import Platform
import Primitives

public struct ServiceCheck: Sendable {
  /// What `--check --json` prints.
  private struct Document: Encodable {
    struct Problem: Codable {
      let kind: String
      let reason: String
      let detail: String
    }

    struct Check: Encodable {
      let subject: String
      @Nullable var problem: Problem?
    }

    let ready: Bool
    let checks: [Check]
  }

  /// Long enough to see a few blocks of an idle network.
  private static let probingMax: Instant = 6 * Duration64.second

  public private(set) var findings: [ServiceHealth.Finding]

  /// Probes the nodes. If all networks answer, `duties` reports what is special to the service.
  public init(_ pools: [NodePool], duties: (ServiceHealth) async throws -> Void) async {
    let health = ServiceHealth(log: Logger(label: "check") { _ in SwiftLogNoOpLogHandler() })
    let progress = Progress("checking")
    defer { progress.finish() }
    await withDiscardingTaskGroup { group in
      defer { group.cancelAll() }
      for pool in pools { group.addTask { await pool.monitor(health) } }
      let deadline = Clock.monotonic + Self.probingMax
      while !pools.allSatisfy(\.isSettled), Clock.monotonic < deadline {
        progress.update("waiting for the nodes' next blocks")
        try? await Task.sleep(for: .milliseconds(50))
      }
    }
    for pool in pools where pool.condition == nil { health.report(pool.name, .node, "no answer", detail: "timed out") }
    do {
      if pools.allSatisfy(\.isAnswering) {
        progress.update("checking the duties")
        try await duties(health)
        health.clear("duties")
      }
    } catch {
      health.report("duties", .duty, (error as? CommandFailure)?.message ?? "\(error)", detail: "")
    }
    findings = health.findings
  }

  /// Adds whether the host has the address that `setting` gives a listener.
  public mutating func checkListener(_ setting: String, at address: SocketAddressText) async {
    let fault = await PatientListener(setting: setting, address: address).probe()
    findings.append(ServiceHealth.Finding(subject: setting, problem: fault.map { (.duty, $0.reason, $0.remedy) }))
  }

  public var document: some Encodable {
    let checks = findings.map { finding in
      let problem = finding.problem.map {
        Document.Problem(kind: $0.kind.rawValue, reason: $0.reason, detail: $0.detail)
      }
      return Document.Check(subject: finding.subject, problem: problem)
    }
    return Document(ready: failure == nil, checks: checks)
  }

  public var lines: [String] {
    findings.map { finding in
      let problem = finding.problem.map { $0.reason + ($0.detail.isEmpty ? "" : " (\($0.detail))") }
      return printable("\(finding.subject): \(problem ?? "ok")")
    }
  }

  /// Nil if nothing is wrong.
  public var failure: CommandFailure? {
    let kinds = findings.compactMap { $0.problem?.kind }
    guard !kinds.isEmpty else { return nil }
    return CommandFailure(
      kinds.contains(.node) ? .unreachable : .failed, "\(kinds.count) of \(findings.count) checks failed")
  }
}
