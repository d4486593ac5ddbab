import Survival
import Testing

@Suite struct StudentTailTests {
  /// `scipy.stats.t.sf(z * sqrt(3), 3)`
  static let scipy: [(Double, Double)] = [
    (-3.0, 0.9930765835055705),
    (-0.5, 0.7749075721239495),
    (0.0, 0.5),
    (0.1, 0.43675865225421967),
    (1.0, 0.09084505690810468),
    (2.5, 0.011356911872294892),
    (7.999, 0.00040697350043292067),
    (8.001, 0.00040667214194562497),
    (30.0, 7.849036485789512e-06),
    (470.0, 2.0439154909816314e-09),
    (10000.0, 2.1220658824271467e-13),
    (1000000.0, 2.1220659078893904e-19),
    (1000000000.0, 2.122065907891938e-28),
  ]

  @Test(arguments: scipy) func `DSR-9 The tail is SciPy's to twelve digits`(z: Double, expected: Double) {
    #expect(abs(StudentTail.probability(above: z) / expected - 1) < 1e-12)
  }

  @Test func `DSR-9 The tail has its limits at infinity`() {
    #expect(StudentTail.probability(above: .infinity) == 0)
    #expect(StudentTail.probability(above: -.infinity) == 1)
  }
}
