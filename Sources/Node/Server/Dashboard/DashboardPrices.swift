// The top of the dashboard: each underlying's index price, whether it can be traded, its sources, and room for its chart.

import APIModel
import Clearing
import Node
import Platform
import Primitives

struct DashboardPrices {
  /// Whether the page's script may ask for candles.
  enum History: String, Sendable {
    case off
    /// A request would start to build the history index, so the reader has to ask for it.
    case unbuilt
    case built

    init(_ configuration: NodeConfiguration) {
      let isBuilt = AccountHistoryFile(ledger: configuration.node.home + "/ledger").exists
      self = configuration.api.accountHistory == .off ? .off : isBuilt ? .built : .unbuilt
    }
  }

  let data: DashboardData
  let history: History

  var html: String { "<div id=prices class=two>" + data.underlyings.map { card($0.symbol) }.joined() + "</div>" }

  /// The script replaces the quote as it does a section, and takes a point from it. The chart is the script's own.
  private func card(_ symbol: String) -> String {
    let name = escaped(symbol)
    let feed = data.feeds.first { $0.underlying == symbol && $0.expiry == 0 }
    let point = feed.map {
      " data-time=\($0.time / Duration64.millisecond) data-price=\(Decimal.format($0.price, scale: Decimal.moneyScale))"
    }
    let status = data.status.underlyings.first { $0.name == symbol }
    let listed = data.instruments.filter { $0.underlying == symbol && !$0.state.hasExpired }
    let (state, style) = Self.state(status?.condition ?? .unknown, listed)
    let facts: [String?] = [
      status?.priceAgeSeconds.map { "price \(HumanText.duration($0.multiplied(by: Duration64.second) ?? 0)) old" },
      "\(HumanText.count(Int64(listed.count))) instruments",
      "open interest \(HTML.contracts(listed.reduce(0) { $0.saturatingAdding($1.openInterest) }))",
    ]
    let isCarried = status?.surface?.carriedExpiries ?? 0 > 0
    let sources = status?.priceSummary.map { "<p class=\(isCarried ? "warn" : "quiet")>\(escaped($0))</p>" }
    return """
      <article data-symbol="\(name)"><div id="quote-\(name)" class=quote data-history=\(history.rawValue)\(point ?? "")>\
      <h2>\(name) index <strong>\(feed.map { HTML.usd($0.price) } ?? "no price yet")</strong> \
      <b class=\(style)>\(escaped(state))</b></h2><p class=quiet>\(facts.compactMap { $0 }.joined(separator: ", "))</p>\
      \(sources ?? "")</div>\
      <figure hidden><svg role=img></svg><figcaption class=quiet><span></span> <button hidden \
      title="The node starts its history index, which takes processor time and disk from then on.">Load history</button>\
      </figcaption></figure></article>
      """
  }

  /// The prices' condition, or else how many instruments are not in continuous trading.
  private static func state(_ condition: UnderlyingStatus.Condition, _ listed: [InstrumentView]) -> (String, String) {
    guard condition == .open else { return (condition.rawValue, condition == .halted ? "bad" : "warn") }
    let others = listed.filter { $0.state != .open }
    guard let first = others.first else { return listed.isEmpty ? ("not listed", "quiet") : ("open", "good") }
    let state = others.allSatisfy { $0.state == first.state } ? String(describing: first.state) : "restricted"
    return others.count == listed.count ? (state, "warn") : ("open, \(others.count) \(state)", "good")
  }

  /// Draws the last two hours: the prices that the page has seen, and the closes of one-minute candles where the node has
  /// them. The line breaks where there was no price for more than two minutes.
  static let script: String = """
    const charts=[...document.querySelectorAll('#prices article')].map(card=>{
    const chart={card,seen:[],closes:[],asked:false,nextFetch:0,note:''};card.querySelector('figure').hidden=false;
    card.querySelector('button').onclick=()=>{chart.asked=true;plot(chart)};return chart});
    async function fetchCandles(chart){chart.nextFetch=Date.now()+60000;
    try{const r=await fetch(`/v1/candles/${chart.card.dataset.symbol}?interval=1m&limit=120&consistency=local`,
    {signal:AbortSignal.timeout(20000)});
    if(r.status==503)chart.nextFetch=Date.now()+5000;
    chart.note=r.ok?'':r.status==503?'; the history is not ready':'; no history';
    if(r.ok)chart.closes=(await r.json()).candles.map(c=>[Date.parse(c.time)+60000,+c.close]).filter(p=>isFinite(p[0]+p[1]))}
    catch{chart.note='; no history'}draw(chart)}
    function plot(chart){const {time,price,history}=chart.card.querySelector('.quote').dataset,seen=chart.seen;
    if(time&&+time>(seen.at(-1)?.[0]??0)&&seen.push([+time,+price])>7200)seen.shift();
    chart.card.querySelector('button').hidden=history!='unbuilt'||chart.asked;
    if((history=='built'||chart.asked)&&Date.now()>=chart.nextFetch)fetchCandles(chart);draw(chart)}
    function draw({card,seen,closes,note}){const svg=card.querySelector('svg'),caption=card.querySelector('figcaption span');
    if(!seen.length){caption.textContent='Waiting for a price';return}
    const [end,last]=seen.at(-1),points=[...closes,...seen].filter(([t])=>t<=end&&t>=end-72e5).sort((a,b)=>a[0]-b[0]);
    const start=Math.min(points[0][0],end-30000),prices=points.map(p=>p[1]),low=Math.min(...prices),high=Math.max(...prices);
    const room=Math.max((high-low)/10,last/20000),bottom=low-room,span=high+room-bottom;
    const digits=Math.min(6,Math.max(0,1-Math.floor(Math.log10(span))));
    const usd=p=>p.toLocaleString('en-US',{minimumFractionDigits:digits,maximumFractionDigits:digits});
    const right=svg.clientWidth-12-7*usd(high).length,floor=svg.clientHeight-20,clock=t=>new Date(t).toISOString().slice(11,19);
    const x=t=>((t-start)/(end-start)*right).toFixed(1),y=p=>(floor-(p-bottom)/span*(floor-6)).toFixed(1);
    svg.innerHTML=[0,.5,1].map((part,i)=>{const p=bottom+span*part,t=start+(end-start)*part;
    return `<line class="grid" x1="0" x2="${right}" y1="${y(p)}" y2="${y(p)}"/><text x="${right+8}" y="${y(p)}" dy="4">${usd(p)}</text>`+
    `<text x="${x(t)}" y="${floor+16}" text-anchor="${['start','middle','end'][i]}">${clock(t)}</text>`}).join('')+
    `<path class="line s0" d="${points.map(([t,p],i)=>(i&&t-points[i-1][0]<=12e4?'L':'M')+x(t)+' '+y(p)+'h0').join('')}"/>`+
    `<circle class="bar" cx="${right}" cy="${y(last)}" r="3"/>`;
    const change=Math.round((last/prices[0]-1)*1e4)/100,text=`${change<0?'':'+'}${change.toFixed(2)}% since ${clock(points[0][0])} UTC`;
    caption.textContent=text+note;svg.setAttribute('aria-label',`${card.dataset.symbol} index, ${text}`)}
    charts.forEach(plot);addEventListener('resize',()=>charts.forEach(draw));
    """
}
