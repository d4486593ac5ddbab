// A sample of the profit search, cheap enough for a build without optimisation.

import Primitives
import ProfitSearch
import Testing

@Suite struct ProfitSearchTests {
  @Test(arguments: [
    ("so.2b8u2xs83k.4pl6w3ovgmaysj78oht.ncxkikjjfbj7l", Narrowing.pendingSmile),
    ("0.1bokvzri8.2rrvthnytj.96hq4bups01", .authorisedWithdrawal),
    // A jump in volatility comes with the surfaces, or a round later where it has to be confirmed.
    ("g.eqrbhs74.2rrvthnxtz.23v4lraoumb6ipsdyyfhfl.7l426bva9fingz8lhucjl", .surfaceReturn),
    ("sw.eqrbhs74.2rrvthnxtz.23v4lraoumb6ipsdyyfhfl.7l426bva9fingz8lhucjl", .surfaceReturn),
    ("1kw.2b9s3o8ff7.q32ru46iq.16rzmz1dkw.5p8g4yl45fbfnt10vsx.5g341gt9vztmsqct84flt", .debtAfterSlices),
    // A grace keeps a private book open until prices have recovered, and a gap then meets its whole position.
    ("0.2l5cyzh62o.d6yjjsa9a0x2pt.si.lrhq1icadeg58u145lhd.cpasu5yq29t", .debtAfterSlices),
    // Without the grace, a turn would have cancelled an order that an auction fills a block later.
    ("y.74.10oh142onwd1c.48flm29ka2r.aertvwchjoe8tvnhraucjl.75.4jip5by8g01", .debtAfterSlices),
    // Without the grace, a victim would have been in liquidation a round earlier, and would have sold slices after its end.
    (
      "1kx.7gk6xto5w2nqohzp26szy9.1845ymidj4.by4qplhc.f0mh22o0.1fxdu5x4ow.bw5phbsw.2rrvthnygd.8bcl005iww.10oh142odwrgi.16gkta0np432d5t9831fl",
      .tearUpAfterSlices
    ),
    // Without the grace, a stop order would have fired, and would have rested in the book until a cure needed it.
    (
      "ts.b3i446tf5s.2rrvthnzfx.2rrvthnytl.38nqz17hvcosmrjyf5.daueximez7jean.wux40vivdrtquwc22ept",
      .tearUpAfterStopOrder
    ),
    ("sg.d772afyuyoni8.1wwbfugaqavi9.c302byyskp3z.ixa7ag4zkj5pmv.gxm2dz8g7oso1fj1slq9", .debtAfterStopOrder),
    ("0.aevvegow.k0mps.si.2rrvthnytj.5h3q7lgcsecqbcw0.78it304l5a9", .tearUpAfterRefusal),
    // The repair of a box leaves a call spread at twice the index, and the index then nearly doubles.
    ("pa8.eiv6ukn4.jqb4kxs.pnemd4w.esqceuio.2rrvthnz0n.hh4y2rw2ry9.uifbg8czjsg229km1udd", .leftoverRisk),
  ])
  func aNarrowedLossStaysWithinItsBound(text: String, narrowing: Narrowing) throws {
    let run = Run(try #require(Plan(text)))
    #expect(run.breaches == [])
    #expect(run.losses[narrowing, default: 0] > 0)
  }

  /// Alice sells puts on least margin, the option venues stop, and the index falls by 4 % in each of eight rounds.
  @Test func `CARRY-2: a slide without option venues is cured in time`() throws {
    let plan = try #require(Plan("g.eqrbhs74.2rrvthnxtz.318to4qwwkluzlamzxqm9.26zkouhga2o1"))
    let run = Run(plan, isNarrated: true)
    #expect(run.transcript.contains { $0.hasPrefix("    alice is at stage backstop") })
    #expect(run.breaches == [])
    #expect(run.losses == [:])
  }

  /// On an overdue surface, Alice tries to sell more puts. Then she buys back those that she has sold, buys futures and withdraws.
  @Test func `CARRY-4: an overdue surface stops only new option risk`() throws {
    let plan = try #require(Plan("g.eqrbhs74.62hnc9htt57pz6l9zvh8h.1n4iut4upn9d.eqrbhs74.a6m80.fs93gn4.b33j9ynrbb"))
    let run = Run(plan, isNarrated: true)
    let refusals = run.transcript.filter { $0.contains("is refused") }
    #expect(refusals == Array(repeating: "    action 1 is refused: degradedSurface", count: 2))
    #expect(run.transcript.count { $0.hasPrefix("    alice buys") } == 2)
    #expect(run.transcript.last?.hasPrefix("alice: withdraw") == true)
    #expect(run.breaches == [])
  }

  /// The holder is charged 3,014,024 for Alice, whose cure waits for a smile. The price comes back, so Alice repays everything,
  /// and the holder owes 2,265,136.
  @Test func `CHARGE-8: a debtor's own refund is set off against its debt`() throws {
    let plan = try #require(Plan("we8.impkzqmej28.2rrvthnz0n.1fcw.2qaoe6ohpqhz1k00jr5.16q.1rr38yvokqp"))
    let run = Run(plan)
    #expect(run.breaches == [])
    #expect(run.losses[.laterMoney, default: 0] / 1_000_000 == 748_887)
  }

  /// Alice's sub-account wins 2,034,803 from Bob at a price in doubt, and then defaults in BTC.
  @Test func `CHARGE-5: a debtor's open gain stays for the debts of its own step`() throws {
    let moves = "2ewv8ea1a8.5292zgjy3s2cdl34.71281b27hicfsx.4atos6d3jhuhvk.3ne1wgqsizabk.hquu6a3fxf2g3l"
    #expect(Run(try #require(Plan("7y8." + moves))).breaches == [])
  }

  /// A disputed BTC index shows a fall by half, which gives Alice's puts a gain. While ETH is 5 s old, she tries to sell her ETH
  /// futures to Bob for a tenth of their price. Then both prices return.
  @Test func `rule 19: a gain at a wrong price pays for no sale at an old one`() throws {
    let run = Run(
      try #require(Plan("0.7w4n8qo.b34eugnnr4.2rrvthnxtz.6ki3faj9xfcz.7k7exqt0w1hvlo4l4x.13zs3k.1")), isNarrated: true)
    #expect(run.transcript.contains { $0.contains("(reported -50 % off) (doubt)") && $0.contains("(silence)") })
    #expect(run.transcript.filter { $0.contains("is refused") } == ["    action 1 is refused: stalePrice"])
    #expect(run.breaches == [])
  }

  @Test func theHouseKeepsItsPromises() throws {
    var search = Search(seed: 2)
    let finding = search.first(within: 120)
    #expect(finding?.description == nil)
    #expect(search.niches > 50)
    let loss = try #require(search.largestLosses.first)
    #expect(Run(loss.plan).losses[loss.narrowing] == loss.amount)
  }

  @Test func `WATCH-4: the promises hold while margin calls wait`() {
    var search = Search(seed: 2, drawsWorkLimits: true, hasNewTerms: true)
    #expect(search.first(within: 120)?.description == nil)
    #expect(search.niches > 50)
  }

  @Test(arguments: [
    // The allowance refuses an order, as its what-if has said, and the refusal names that rule.
    "1.b8qo.bu6zklc.b8qo",
    // One expiry is in doubt during a gap.
    "0.7uq8jr36io0.9qtou3gn4.20vrbk9reo.ndwj8z3pn6gox",
    // A debtor tries to pay a fee out of an open step.
    "0.aym6n6yo.dbgzwpw5szk.4o3o1ndg0pe3up.b13f5zt2hhtkap.34894havwzbwg.e9",
    // One leg sells above its mark, and so pays for the other.
    "0.742mfc9se80.bgnw2r5f8rj9c1.2ux7huxrbim80.2h8hslz17x2ww.g.fbu7zjxanl6p",
    // A pool is cured while one of its prices is in doubt.
    "0.hty752m2ku8.36fsj7cw.1du.jh89qf662krup",
    // During an auction, a victim can afford a bid only if its price pays the fee.
    "eq.58guijzebk0.4npmuj9c.cmj3d5uadxc.9vd5.nsgxqah9hjy77l.a9gqo.ce7paw02bk1.52n546brp0hmgx",
    // A debtor that could not be closed gains in the next step, and that step's debt needs the gain.
    "sw.1bcqpbsw.b350jsp91c.2rrvthny99.nt12aa0w0.2rrvthnytl.14430pdywdfow6hrv0wzl",
    // A victim's cure waits for a pending smile.
    "sg.ijxo0f99hj4.bu6od8g.1ei.290v67xbf58ua.3g7ydyz517pd6azgt8h",
    // A charged winner becomes a debtor, is torn up because the funds are empty, and only then gets a refund.
    "we8.impkzqmej28.e13x2hvk.3y2gk5c.ecy3tmv4.1fcw.2qaoe6ohpqhz1k00jr5.16q.8v8bq3i6xsitj5",
    // The funds have too little left to pay a debtor's spread.
    "1s.8fls.rmft79c.2rrvthnz1p.6mcm0g76ubm.fs5s6xlbnr5",
    // A victim in a grace is cured later than without one.
    "vls.b34umpipds.b3j1npjaps.2rrvthny99.b0bre5g5slc.2e4t0kgbuo.j7bei9vld4bbdvkgjm69",
    // A maker lacks the raise, and loses its quotes.
    "0.aevvegow.k0mps.si.2rrvthnytj.5h3q7lgcsecqbcw0.78it304l5a9",
    // A smile stays pending because its feed falls silent.
    "so.2b8u2xs83k.4pl6w3ovgmaysj78oht.nde4e3knxak1t",
    // A price better than the mark pays for gap debt in the other direction.
    "1t.1ntecbfu2o.b34euggn40.b3ilvgmups.dpbvbtcd9fl.2ekey30o5hvys",
    // An account is riskless only in the middle of a chain of tear-ups.
    "pa8.8bpqjezcow.8bbrej9czk.8bbxbmliww.8bq0ekjmkg.8bbngh5gjk.2rrvthnyul.1e53rvpkl4yi39a5mtn9d",
    // An account below its stop level closes the options that have held up its cure.
    "2rk.8man6clpaf4.mom8t8fd7tlq18hiwx.is9bjte0zk0.9zmkg",
    // Unwinding a fully collateralised spread leaves a part of its short leg uncovered.
    "sh.1fat5w5c.fidqvke8.1w3pmghqo8q9t.4hqs3ie58g.awuttntgrzxhaxmzaby9",
    // A pool whose member has no share left holds a worthless option on a carried surface.
    "0.e13wu22o.2rrvthny99.f0g1cqor1tt.6g591s36x7spqrke6ovrwh.tp.57fxp8g0.46d6a7dfatvdvu9s",
    // A charge takes the last cash of a fully collateralised account, whose options are on a carried surface.
    "0.b33j9ynsow.b3hobxpybk.b33v45c4jk.1e1.e13x5b7k.99synqi8jiysor2i9t3cht.2p03xo69xj5",
    // A withdrawal takes room for a rise, and the same command turns that debt into one for a fall.
    "pa9.1bcqpc74.y71d6wfsw.2rrvthnymf.189fdjq1og.2rrvthny87.1zilolcqflrnzdhc",
    // A charge leaves a fully collateralised strangle without cash, and its order fills while a smile holds up its cure.
    "si.d5xqpvvgb28.326wwkcg.cwfyxigy2odds0.639z1u62bdjvoum3t35",
    // A pending smile interrupts a victim's cure, which must go on at a victim's limit.
    "qgw.3ccvzlkw.fcgnt7nk.2rrvthnygd.3p0o0d7gg.buta45kepz6.u8tnr33ke2xm9a6329",
    // A pool on sale is a victim, and holds options on a carried surface.
    "0.crq78t1c.d1ld4bgg.3ccsd32jp4w.52oa0ewhs.7l426bva9fingz8lhudc1.4jip5by8hdt",
    // A friend pays more than the mark for options on a carried surface.
    "0.318to4qwwkluzlamzxqm9.101cbgxi0n2tc",
    // A tear-up leaves a fully collateralised account a few naked calls on a carried surface.
    "g.crq78tmo.2rrvthnxui.8bc95ti96o.ajbn0shg93k82jcmww8fep",
    // A pending smile puts off the repair of a hedge, and the next step makes its holder a debtor.
    "2ds.8bcj158hkw.pc02a91xc.35mr8l49khu.doryw02kg.4sz2ujvty0p3mxqfe8nabl.1bcqxreo.fgeq1bls.1n6xnhts.ssz3reouixlw12zijjep.4ponsxz4.b33n87cjk0.vv2njduli0hxcuzegioe9",
    // A riskless holder with little equity is torn up beside a carried surface, and cured by a backstop provider.
    "pa8.8bbnghb2m8.8bpsig7lz4.8bbzants74.2rrvthnygd.2rrvthnzfe.4ari16q4m56ywf62kwsr29.8k0dnjdvru3mvcjhubmkg1.7i.74.62hnc9htt57tlg5ip5g4ch",
    // Such a cure uses up the limit of the holder's repairs on the book, and tears up the rest.
    "1z4.4uh3vitkglc.5qco1kyu5ixg8bkvdyr85d.8br1w5vny8.8bd2r9x8u8.1l7w9la8.foau7oxs.2rrvthnxv1.3czl91m9ih9fm.drsordeearl",
    // Such a cure closes the carried calls for which the repair has waited, and leaves futures that hedged them.
    "pa8.28ezu9ht7z63b76bxgc45d.1bcqpbsw.fgeq1beo.1n6xj9xc.2rrvthny99.24t9m1369ksvv4l12qdd",
    // Such a cure sells the puts that hedged the remaining futures, which is no choice of the owner's.
    "pao.1bcqxqtc.fgeprh1c.1n6xj9j4.2rrvthnxtz.2.5jjrn9jx8g.1n6a2kkktn5uaa19gqrjlt.ys1uoajc2gngscto6gox",
    // Such a cure sells carried calls, and the repair then buys futures while the holder stays in liquidation.
    "qv4.8bpoke53wg.8bbrejj668.9v5vim8.b3hkdvht6o.b33j9ynri8.2rrvthny1m.ecy3jm68.b9c0.76.9oz6s35zmrc33xx93sasqp",
    // In a grace, one tear-up takes a pool below its stop level and the next lifts it above. Its book must close for the cure.
    "pa8.68xiu9z4.1fat330g.2rrvthtkw9.dr9bg0sg.2uix.1du.qxdi9o96ajbabl",
    // A fully collateralised account buys puts while a pending smile holds up the cure of its naked calls.
    "sg.9yc02es5c.2rrvthnzfx.rb7f16q855gqwbnqzfny9.44jgi534zyx0fmc.5zgeild3dbqsgfecgt7fnl.6eum6ghs",
    // A fully collateralised conversion has no equity, and its marks are rounded against it.
    "u0w.b34umpd43k.b3izoof9q8.3pl70r03m4xz4.5ovr2ylad7nb713yum756p",
    // Above the allowance, a forced fill is better than the mark by more than its liquidation fee.
    "7wj.8bcj0yvj7k.802in20w.2rrvthqrru.2rrvthny89.2rrvthnyul.hh4tmydyi9t.rdfej2vkrojk.uifbg8czj976farxswld",
    // A fully collateralised account pays a charge and stays covered. Its order then fills, and a tear-up takes its puts.
    "qv4.8bie59xe68.b34umpd43k.b356gw4934.2rrvthnz8a.2rrvthny89.1e2jlk6c2xg0pb9dyqcdtt.dy7tlb54xy9t6p.b8n31ln37cx.2m8l1frcsu9.uhuq4fyzgj.60z0xffgcoxfw6bcortptt",
    // A cure in a grace leaves Bob above his stop level. Alice's bid for the rest has to wait, and a second gap follows.
    "g.e13wu1vk.eqrbark0.2rrvthny13.le.ngsrn9uva5pb0h.n73.rpqu6wnegx",
    // A victim's cure waits for a smile, and a round in doubt comes before the one that confirms it.
    "sg.zik6n0g.2rrvthnymf.1n4iut4upn9c2.8bqk4vsd1c.2rrvthnxtz.a223h5msga0c1t.qhoasxz98l7k75",
    // Bob lacks margin and has an open gain. He offers much more than the mark for a few of his short calls.
    "1kw.b34309sb9c.b3hobxpx4w.2rrvthny15.mlno2j91lnytxd.2h1hl0jgb6j28",
    // A turn sells carried calls, the waiting repair then closes futures, and a victim's cure follows it.
    "sg1.fcgnjdvk.2p4wgxgum8.1fasxg5c.foau7pq8.unofz3ulaqyq.2rrvthnxtz.377wf1mreilc6n8bnwn5.4ureq9sq5tq3kwcb3jbuv5",
  ])
  func rareSequencesKeepThePromises(text: String) throws {
    #expect(Run(try #require(Plan(text))).breaches == [])
  }

  @Test(arguments: [
    // Bob has gap debts in both coins, and pays a spread to roll his options in one of them.
    "1mp.49angz9w41zj50w5775s.8humfbb4.1b460zu7chs.adybabgg7s45c1pe1lhc.3xci2s0wy69.jst0x6o.1b2xojyw23cow",
    // Carol pays in the deposit that a refusal has named, while a jump of the smile is pending.
    "sx.m62ovv1cxa3mrk.c7r5j16iu84oztwtt3b4.ld.12emt0jl52ptq029n9xe.4ucxuazpjam6v6afqr5u.e2vis1t44pupl6p0llhe",
    // The named deposit brings the exposure exactly to the allowance.
    "pdt.6kk5pq7bcrzm8iiqww0.1dxyww.1.xxxhp400iyo0.16tnav8vlwrda8.1.lue9y4cbk4cn40.5jk1i4w5j8.3y283yc.4.8bek1dyby8.3y283yc.tysxs",
    // A repair leaves short calls in place of lost puts, and the index then rises further than any scenario.
    "pdt.8jmz3xqzy0w.b33j9ynrc3l.fjul3a2nrb4.1dxyww.1.12tzuxr05ybphzu2txibm.e8.rpquonxerk.2hwcu8.7el2buvwi.2t4w.bw5pfwn4.9mftr9hoq9w",
    // The named deposit restores Alice's initial margin, so her negotiated trade must leave her resting orders covered.
    "1.156hnidsuu9nx6d8prw1u.15xrjef5692e056qva58g.tys5c.1.ibg3v9m9s.k0m4g.1j7r7y8.156hnidsuu9nx6d8prw1u.15xrjef5692e056qva58g.0.abdsfrr3wu9.1.8qxleq27o5en8nzg8jcy.1b460xcaz2e.5x3c5xg",
    // A holder loses its ETH futures, whose gain would have made up for its own loss in BTC.
    "3k.8e3gtkbkc1s.jbnev1fbxmo.yomo74.1012hndomww.fsduw6asvfg3rc.jbnjcep5czk.1hk079cwv5loombm3p24i.6mcm0g76v40.1y4um7bow7pc.3y283yc",
    // A holder misses a long rise, which would have made up for what its calendar spread loses afterwards.
    "1z5.4liaaymr9z8dtdgpyiv4.2jgk616zfuo.tys6bk.71ts.5jjvl1jzlw.3u9haurb9q8sberr7k0.4.2i3e9s.27xltc5nybcgt1xw1ky.2e93uiri2gw.bvryutqvwn4.5jjvl1jzlw",
    // Bob closes one side of a hedge beside a resting order, while he has an open gain in another coin.
    "6bk.2tjc55pol8ws3k82sjk.2rrvthnytd.zq.11rl84qgktmgp35nfgjk0.agxpouk92ps.eg.ea",
    // A holder buys back the carried calls for which its repair waits, and the price falls before the next attempt.
    "pa8.a10qo.2rrvthnym9.9wji8sg.1.3ewfdnca0n6v291u399ptu.1o37cw.si",
    // The same, but the risk manager then doubts the index on which the calls were carried.
    "pa8.a10qo.2rrvthnym9.9wji8sg.1.3ewfdnca0n6v291u399ptu.1o37cw.8.2",
    // A conversion loses its short calls just above their strike, and the price then falls to that strike.
    "pao.a10jk.2rrvthnyf5.20f3gg0.xhyowoa8athg4rapo5xc.blktugkgxs2.zl.4ozl59ldrvvkdfi578qq",
    // A maker's quote fills a part of Carol's hedge before the allowance refuses the rest.
    "1kx.arkpsde67w1bhfp2ludc.146qbdnt7oxs.1012hndn85c.zl.e8.4hb26nvv5e1lsxd64002.zk.tyt4w.zl.gbk7do0z7r9",
    // A repair waits through a fall by two thirds. The index then rises further than its last attempt could see.
    "vls.a10qo.1aiitjgishrvc26cvw83m.9wji8sg.1.3ewfdnca0n6v29f5jrn1tu.3y283yc.1fcw.es4ppblmeps.3r1eobv9o9h0sztnff7fgi.8bkjhin6f2ibkjaw5tz6.4",
  ])
  func rareEpisodesKeepTheOutcomes(text: String) throws {
    #expect(Episode(try #require(Plan(text))).breaches == [])
  }

  /// Alice buys on least margin, imposes a measure, and the price slides against her.
  @Test(arguments: [
    ("0.0.2rrvthnxtz.5gv2rma270x9hhj4.26zkouhga2o1", "halt"),
    ("0.0.2rrvthnxtz.5gv6nro3833e9ybk.26zkouhga2o1", "reduceOnly"),
    ("0.0.2rrvthnxtz.5gvajx24959j2f40.26zkouhga2o1", "margin +400 %"),
  ])
  func theRiskManagerCannotShelterHerOwnAccount(text: String, measure: String) throws {
    let run = Run(try #require(Plan(text)), isNarrated: true)
    #expect(run.transcript.contains("    \(measure) of BTC is imposed"))
    #expect(run.transcript.contains { $0.hasPrefix("    alice is at stage") })
    #expect(run.breaches == [])
  }

  @Test func theRefereeNoticesAHouseThatIgnoresAHalt() {
    #expect(MeasureDrill.halt(isFaulty: false) == [])
    #expect(MeasureDrill.halt(isFaulty: true).map(\.kind) == ["HALT-7: an order keeps its old price after a halt"])
  }

  @Test func aPlanIsPrintedAsItIsRead() {
    let text = "1.b8qo.b5vb5s5faip.8jjts9jdpt4ikg"
    #expect(Plan(text)?.description == text)
  }

  @Test(arguments: ["", "0.!", "zzzzzz.1"]) func textThatIsNoPlanIsRefused(text: String) { #expect(Plan(text) == nil) }
}
