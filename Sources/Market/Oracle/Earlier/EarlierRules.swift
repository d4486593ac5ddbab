// How the oracle worked under earlier protocol versions. Old blocks replay through this, so it never changes.
//
// Version 1 fitted an SVI slice to each round of an expiry, and froze it when a round failed a check (`Slices.swift`). The
// other differences need no procedure of their own, so the opening guards state them. Version 1 counted no outages. Versions 1
// and 2 took rounds in doubt into a settlement price. Before version 4, confidence and outliers were measured against the
// rounded index, and before version 5 no surface was carried. Before version 6 a forward was not bounded, and did not wait for
// its index (`Bases.swift`). In version 6 alone, a forward could contradict a gap of its index (`LoneGaps.swift`).

enum EarlierRules {}
