// Which tuning model each simulated node runs (docs/spec/protocol/tuning.md).

public import Tuning

public struct TuningOptions: Sendable, CustomStringConvertible {
  /// Host i runs the model at i modulo their number.
  public var models: [TuningModel]

  public init(models: [TuningModel]) { self.models = models }

  func model(of host: Int) -> TuningModel? { models.isEmpty ? nil : models[host % models.count] }

  public var description: String {
    let names: [String] = models.map { model in
      model.isGuarded ? model.name : "\(model.profiles[model.tree.choice(for: Features())])"
    }
    return "tuning: " + names.joined(separator: "; ")
  }
}
