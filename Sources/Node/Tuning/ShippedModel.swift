// The model that `consensus.tuning = "learned"` uses unless the configuration names a file. `novation tune train` writes the text.

public enum ShippedModel {
  /// Never inlined, so that a new model recompiles only this module.
  @inline(never) public static func text() -> String {
    """
    novation-tuning 1
    name untrained
    use 0
    end

    """
  }
}
