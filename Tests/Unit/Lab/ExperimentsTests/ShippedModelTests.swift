// The shipped tuning model fits this code. Nothing here depends on the exact course of a simulated run, so a change to the
// protocol needs no new model.

import Node
import Primitives
import Simulator
import Testing
import Training
import Tuning

@Suite struct ShippedModelTests {
  private let model: TuningModel

  init() throws { model = try TuningModel(text: Array(ShippedModel.text().utf8)) }

  @Test func `TUNE-3: reading it loses no setting and clamps none`() {
    #expect(model.text == ShippedModel.text())
    #expect(model.isGuarded)
  }

  /// Fails if a feature changes its unit or its meaning.
  @Test func `TUNE-5: an ordinary network is within its ranges, and finishes every order`() throws {
    let apart = Array(repeating: Array(repeating: 20 * Duration64.millisecond, count: 4), count: 4)
    let stage = Stage(Environment(latencies: apart, orders: OrderFlow(rate: 20)), for: 5 * Duration64.second)
    let result = Trial(stages: [stage], warmUp: 2 * Duration64.second, model: model, seed: 1).run()
    try #require(!result.samples.isEmpty)
    #expect(result.samples.compactMap { model.featureOutOfRange(in: $0.features) } == [])
    #expect(try #require(result.latencies.last) < Duration64.second)
  }

  @Test func `TUNE-7: the online mode learns, and reads no model file`() {
    var settings = NodeConfiguration().consensus
    (settings.tuning, settings.tuningModel) = (.online, "missing.model")
    let setup = TuningSetup(settings)
    #expect(setup.problem == nil && !setup.isFromFile && setup.model?.text == OnlineModel.text())
    #expect(Tuner(model: setup.model).finality != nil)
  }

  @Test(arguments: [false, true]) func `TUNE-3, TUNE-7: it is safe and live under faults`(isOnline: Bool) throws {
    let model = isOnline ? try TuningModel(text: Array(OnlineModel.text().utf8)) : model
    var options = SimulationOptions.tuned(seed: 1, validators: 4, duration: 15 * Duration64.second)
    options.tuning = TuningOptions(models: [model])
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.height > 0)
  }
}
