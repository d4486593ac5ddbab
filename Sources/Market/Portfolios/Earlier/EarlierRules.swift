// The rules of margin and solvency that later protocol versions replaced. Old blocks replay through them, so they never
// change. Today's code reaches them only from the opening guard of a function or as a step of an upgrade, and can be read
// without this folder.
//
// What differed:
//
//   Version 1          Without a fitted slice, volatility was interpolated linearly between the pillars.
//   Versions 1 and 2   The margin looked only at its scenarios, and not at the prices between them. A price in doubt counted
//                      as an old one.
//   Versions 1 to 3    There was no solvency check, stop level or gap allowance. Open orders counted in the maintenance
//                      margin, and a fully collateralised account was not looked at again after a fill of its resting order.
//   Version 4          The whole equity of an account stood behind each underlying in a gap. A change could pass a full
//                      allowance by what closing may cost, and each direction of a gap had only its own limit.
//   Versions 1 to 6    A position could be closed at a price that was not usable. From version 4 on, what such a trade gained
//                      belonged to an open step.

/// The namespace of the replaced procedures. Each file of this folder extends it with those of one subject.
enum EarlierRules {}
