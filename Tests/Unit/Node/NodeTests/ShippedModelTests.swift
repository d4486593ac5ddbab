// The shipped tuning model must be the one that this code trains.

import Node
import Testing
import Training
import Tuning

@Suite struct ShippedModelTests {
  @Test func theShippedModelIsNotStale() throws {
    let shipped = try TuningModel(text: Array(ShippedModel.text().utf8))
    #expect(
      shipped.name == Trainer().modelName(on: Workers(threads: 2)),
      "Simulated runs have changed, so `novation tune train` no longer gives the shipped model. Run `make model`.")
  }
}
