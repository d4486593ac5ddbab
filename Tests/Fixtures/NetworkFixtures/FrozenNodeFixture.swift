import Clearing
import Foundation
import Governance
import Primitives
import TestSupport
import Testing

/// The helpers that `FrozenNodeTests` uses in both the quick and the release tier.
protocol FrozenNodeFixture {}

extension FrozenNodeFixture {
  /// The node has executed every recorded block: it has the first one, and the recorded root after the last.
  func expectReplay(by node: String, of network: RevivedNetwork) throws {
    let head: (height: Int, stateRoot: String) = network.frozen.head(of: "node0")
    #expect(try network.root(of: node, at: head.height) == head.stateRoot)
    #expect(try network.root(of: node, at: 1).count == 64)
  }

  func expectAnswers(_ name: String, of network: RevivedNetwork) throws {
    let (api, answers) = (network.api("node0"), network.frozen.json("answers/\(name).json").list)
    #expect(!answers.isEmpty)
    for answer in answers {
      // A node that has just started has neither a prediction nor the features for tuning.
      if !answer["document"]["predicted"].list.isEmpty {
        _ = Moment.wait { !api.get("/v1/reliability").json["predicted"].list.isEmpty }
      }
      if !answer["document"]["features"].keys.isEmpty {
        _ = Moment.wait { !api.get("/v1/tuning").json["features"].keys.isEmpty }
      }
      let command: [String] = answer["command"].list.map(\.text)
      let today: JSON =
        command.isEmpty
        ? api.get(answer["path"].text).json : try network.frozen.ask(command + ["--socket", api.socket])
      let missing: Set<String> = keyPaths(answer["document"]).subtracting(keyPaths(today)).filter {
        name != "live" || !isAbsentAfterRevival($0)
      }
      #expect(missing.sorted() == [], "\(answer["path"].text) \(command)")
    }
  }

  func expectMetrics(of network: RevivedNetwork) throws {
    let released: Exposition = try Exposition(network.frozen.text("answers/metrics.txt"))
    let today: Exposition = try Exposition(network.api("node0").get("/metrics").body)
    #expect(!released.families.isEmpty)
    #expect(released.families.filter { today.families[$0.key]?.kind != $0.value.kind }.keys.sorted() == [])
  }

  /// A node has these keys only after minutes of probes, while it is given prices, or while an expiry is still open.
  private func isAbsentAfterRevival(_ path: String) -> Bool {
    let prefixes: [String] = [".predictionError.", ".underlyings[].expiries[]", ".underlyings[].surface."]
    return path == ".underlyings[].surface" || prefixes.contains { path.hasPrefix($0) }
  }

  /// Such as ".orders[].price", of every member at any depth.
  func keyPaths(_ value: JSON, under path: String = "") -> Set<String> {
    var paths: Set<String> = []
    for element in value.list { paths.formUnion(keyPaths(element, under: path + "[]")) }
    for key in value.keys {
      paths.insert("\(path).\(key)")
      paths.formUnion(keyPaths(value[key], under: "\(path).\(key)"))
    }
    return paths
  }
}
