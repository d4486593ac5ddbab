// What a relayer can do for one link or shard, and what follows from all of them for its health.

import Clearing
import ServiceRuntime

enum RelayStanding: Equatable, Sendable {
  case served
  /// Only the target has opened the link, so it takes no money. Anybody can open such a link.
  case awaitsPeer
  /// The link will never work again, and neither takes nor holds money.
  case ended
  /// Somebody has to act.
  case faulty(reason: String, remedy: String)

  init(obstacle: RejectionCode?) {
    self = obstacle.map { .faulty(reason: "blocked (\($0.name))", remedy: $0.message) } ?? .served
  }
}

/// The findings of one direction, in the same words for the log, `--check` and `--once`.
struct RelayFindings {
  struct Problem {
    let kind: ServiceHealth.Kind
    let reason: String
    let remedy: String
  }

  /// By subject; nil where all is well.
  private(set) var problems: [String: Problem?] = [:]

  init(_ standings: [String: RelayStanding], target: String) {
    // Anybody can open a link that never works, so a relayer stays ready while it serves another.
    let isOfUse = standings.values.contains(.served)
    for (name, standing) in standings {
      switch standing {
      case .served: problems["\(name) to \(target)"] = .some(nil)
      case .awaitsPeer, .ended: break
      case .faulty(let reason, let remedy):
        problems["\(name) to \(target)"] = Problem(kind: isOfUse ? .external : .duty, reason: reason, remedy: remedy)
      }
    }
    // Having no link yet is no fault, because a relayer may be started before its sponsor opens one.
    guard problems.isEmpty, standings.values.contains(.ended) else { return }
    problems["links to \(target)"] = Problem(
      kind: .duty, reason: "no working link connects the two networks",
      remedy: "have a sponsor open a new link on both, or stop this relayer")
  }

  /// Clears what `earlier` had and this has not.
  func report(to health: ServiceHealth, after earlier: RelayFindings? = nil) {
    for subject in (earlier?.problems ?? [:]).keys where problems[subject] == nil { health.clear(subject) }
    for (subject, problem) in problems {
      guard let problem else {
        health.clear(subject)
        continue
      }
      health.report(subject, problem.kind, problem.reason, detail: problem.remedy)
    }
  }

  var sentences: [String] {
    problems.compactMap { subject, problem in problem.map { "\(subject): \($0.reason); \($0.remedy)" } }.sorted()
  }
}
