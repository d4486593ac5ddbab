// Finds the tuning model that a node's configuration asks for. A model that cannot be used never stops the node.

import Platform
import Primitives
import Sodium
public import Tuning

public struct TuningSetup: Sendable {
  /// Nil for the heuristic, whether by choice or because of `problem`.
  public let model: TuningModel?
  /// BLAKE2b-256 of the model's canonical text, in hexadecimal. Comments and spacing do not change it.
  public let digest: String?
  /// Why the configured model is not in use.
  public let problem: String?
  /// Whether the configuration asks for a model file.
  public let isFromFile: Bool

  public init(_ settings: NodeConfiguration.Consensus) {
    var found: (model: TuningModel?, problem: String?) = (nil, nil)
    isFromFile = settings.tuning == .learned && !settings.tuningModel.isEmpty
    if settings.tuning != .heuristic {
      let shipped = settings.tuning == .online ? OnlineModel.text() : ShippedModel.text()
      do {
        found.model = isFromFile ? try Self.read(settings.tuningModel) : try TuningModel(text: Array(shipped.utf8))
      } catch {
        found.problem = printable("\(error)")
      }
    }
    (model, problem) = found
    digest = model.map { Blake2b.hash(Array($0.text.utf8)).hex }
  }

  public static let advice: String = "Correct or remove consensus.tuning_model, and restart the node."

  /// For the log and the status.
  public var warning: String? { problem.map { "the tuning model cannot be used, so the heuristic is in force: \($0)" } }

  /// Reads a model file, or says in one sentence that names the file why it cannot.
  public static func read(_ path: String) throws -> TuningModel {
    let bytes: [UInt8] = TextEncoding.utf8(try FileAccess.read(path, limit: TuningModel.textBytesMax))
    do {
      return try TuningModel(text: bytes)
    } catch {
      throw NodeError("\(path): \(error)")
    }
  }
}
