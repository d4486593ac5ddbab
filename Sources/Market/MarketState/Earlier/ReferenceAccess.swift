import ClearingModel

extension MarketState {
  /// For the reference model, which checks that it begins the risk rules of version 5 in the same block as the engine.
  package var protectsBystanders: Bool { era.protectsBystanders }
}
