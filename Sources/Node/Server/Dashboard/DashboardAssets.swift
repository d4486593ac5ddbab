// Style and script of the dashboard: inside the page, so that it needs nothing else.

enum DashboardAssets {
  /// Both palettes keep a contrast of at least 4.5 to 1 for text (WCAG 2.2, 1.4.3).
  static let style = """
    :root{--bg:#f6f7f9;--card:#fff;--ink:#14181f;--soft:#59626f;--rule:#dfe3e8;--bar:#2f6fde;--good:#0b7a43;--bad:#b3261e;
    --warn:#8a5a00;--s0:#2f6fde;--s1:#b45309;--s2:#0b7a43;--s3:#b3261e;--s4:#7c3aed;--s5:#0e7490}
    @media (prefers-color-scheme:dark){:root{--bg:#0f1216;--card:#171b21;--ink:#e8ebef;--soft:#9aa5b4;--rule:#2a313b;
    --bar:#6ea1ff;--good:#4ccf8a;--bad:#ff8a80;--warn:#f2b84b;--s0:#6ea1ff;--s1:#f2a15a;--s2:#4ccf8a;--s3:#ff8a80;
    --s4:#b79bff;--s5:#4fc3d9}}
    *{box-sizing:border-box}body{margin:0 auto;max-width:1400px;padding:16px;background:var(--bg);color:var(--ink);
    font:14px/1.45 system-ui,sans-serif}h1{font-size:22px;margin:0}h2{font-size:15px;margin:0 0 8px}
    header{display:flex;gap:16px;align-items:baseline;flex-wrap:wrap;margin-bottom:12px}header p{margin:0}
    section,article,.tiles>div{background:var(--card);border:1px solid var(--rule);border-radius:8px;padding:14px;min-width:0}
    main>section,#interchain>section,.two{margin-bottom:12px}.two{display:grid;gap:12px;grid-template-columns:repeat(auto-fit,minmax(min(100%,520px),1fr));
    align-items:start}.tiles{display:grid;gap:12px;grid-template-columns:repeat(auto-fit,minmax(150px,1fr));margin-bottom:12px}
    .tiles span,.tiles small,.quiet,caption{color:var(--soft)}.tiles strong{display:block;font-size:24px;font-weight:600;
    font-variant-numeric:tabular-nums}.scroll{overflow-x:auto}table{border-collapse:collapse;width:100%;
    font-variant-numeric:tabular-nums}caption{text-align:left;caption-side:bottom;padding-top:6px;font-size:12px}
    th,td{padding:3px 8px;text-align:left;border-bottom:1px solid var(--rule);white-space:nowrap}th{font-weight:600;
    color:var(--soft);font-size:12px}.n{text-align:right}.strike{font-weight:600;background:var(--bg)}.good{color:var(--good)}
    .bad{color:var(--bad)}.warn{color:var(--warn)}.warnings{background:var(--card);border:1px solid var(--warn);
    color:var(--warn);border-radius:8px;padding:10px 10px 10px 28px;margin:0 0 12px}summary{cursor:pointer;padding:4px 0;
    font-weight:600}summary .quiet{font-weight:400}svg{width:100%;height:auto;display:block}svg text{fill:var(--soft);
    font-size:11px}.bar{fill:var(--bar)}.axis,.grid{stroke:var(--rule)}.line{fill:none;stroke-width:2}.s0{stroke:var(--s0)}
    .s1{stroke:var(--s1)}.s2{stroke:var(--s2)}.s3{stroke:var(--s3)}.s4{stroke:var(--s4)}.s5{stroke:var(--s5)}
    .stack{display:grid;gap:12px;min-width:0}section>p{margin:0 0 8px}.lead{font-size:17px;font-weight:600}
    .plot{padding:10px 14px 26px 38px}.strip{padding-bottom:26px}.plot svg,.strip svg{overflow:visible}.curve{height:270px}
    .timeline{height:64px}.curve .line{vector-effect:non-scaling-stroke;stroke-linejoin:round}.predicted{stroke-dasharray:6 4}
    .band{fill:var(--s0);opacity:.22}.met{fill:var(--bar);opacity:.4}.failed{fill:var(--bad)}.empty{fill:var(--soft)}
    .legend{display:flex;flex-wrap:wrap;gap:2px 16px;margin:0;padding:0;list-style:none;color:var(--soft);font-size:12px}
    .legend i{display:inline-block;width:16px;margin-right:6px;vertical-align:middle}.key-observed{border-top:2px solid var(--s0)}
    .key-predicted{border-top:2px dashed var(--s1)}.key-band{height:10px;background:var(--s0);opacity:.22}
    .key-met{height:10px;background:var(--bar);opacity:.4}.key-failed{height:10px;background:var(--bad)}
    .key-empty{border-top:3px dotted var(--soft)}#waterfall svg{height:256px}#waterfall text{font-size:12px;fill:var(--ink)}
    a{color:var(--s0)}code{font-size:12px;overflow-wrap:anywhere}footer{color:var(--soft);font-size:12px}
    #halts ul{color:var(--bad);border:2px solid;font-size:16px;font-weight:600;list-style:none;padding:10px 14px}
    .lost #state{display:none}.lost main{filter:grayscale(1)}.lost #live{color:var(--bad);font-weight:600;
    border:1px solid;border-radius:6px;padding:2px 8px;display:inline-block}
    .quote h2{display:flex;flex-wrap:wrap;gap:0 10px;align-items:baseline;margin:0}.quote b{margin-left:auto}.quote p{margin:0;overflow-wrap:anywhere}
    .quote strong{font-size:24px;font-variant-numeric:tabular-nums}figure{margin:6px 0 0}figcaption,button{font-size:12px}
    #prices svg{height:190px}#prices .line{stroke-linecap:round;stroke-linejoin:round}figcaption{min-height:24px}
    .iv{background:var(--bg)}.chain th,.chain td{padding:3px 6px}h1,.warnings{overflow-wrap:anywhere}
    .market{grid-template-columns:minmax(0,1fr)}@media (min-width:1240px){.market{grid-template-columns:minmax(0,2fr) minmax(0,1fr)}}
    .market svg{max-width:460px}.legend .k0{color:var(--s0)}.legend .k1{color:var(--s1)}.legend .k2{color:var(--s2)}
    .legend .k3{color:var(--s3)}.legend .k4{color:var(--s4)}.legend .k5{color:var(--s5)}.market .legend i{border-top:2px solid}
    @media (min-width:761px){.chain th:first-child::before{content:"Call "}.chain th:nth-child(7)::before{content:"Put "}}
    @media (max-width:760px){body{padding:8px}section,article,.tiles>div{padding:10px}.tiles strong{font-size:16px}
    .tiles{grid-template-columns:repeat(auto-fit,minmax(104px,1fr));gap:8px;font-size:12px}#prices svg{height:130px}
    table{font-size:12px}th,td,.chain th,.chain td{padding:2px 3px}th,#funds td:first-child{white-space:normal}
    #concentration td:last-child{white-space:normal;overflow-wrap:anywhere}#concentration th.n{width:1%}
    .chain tr,#validators tr,#trades tr,#liquidations tr{display:grid;padding:2px 0;border-bottom:1px solid var(--rule)}
    .chain tr>*,#validators tr>*,#trades tr>*,#liquidations tr>*{border:0;min-width:0;white-space:normal;overflow-wrap:anywhere}
    .chain tr{grid-template-columns:17% 4% 20% 20% 21% 18%}.chain tr>*{font-size:11px;padding:2px 0}
    .chain tr>:nth-child(5){grid-area:1/1;text-align:left}.chain tr>:nth-child(6){grid-area:2/1;text-align:left}
    .chain tr::before,.chain tr::after{content:"C";grid-area:1/2;color:var(--soft);font-size:11px;padding:2px 0 2px 3px}
    .chain tr::after{content:"P";grid-area:2/2}.chain thead tr::before,.chain thead tr::after{content:""}
    .chain th:nth-child(n+7){display:none}
    #validators tr{grid-template-columns:8% 42% 26% 24%}#validators tr>:nth-child(6){grid-area:2/2/3/4}
    #validators tr>:nth-child(5){grid-area:2/4}
    #trades tr{grid-template-columns:20% 22% 26% 32%}#trades tr>:nth-child(2){grid-area:1/2/2/5}
    #trades tr>:nth-child(3){grid-area:2/2}#trades tr>:nth-child(4){grid-area:2/3}#trades tr>:nth-child(5){grid-area:2/4}
    #liquidations tr{grid-template-columns:1fr 1fr}#liquidations tr>:nth-child(5){grid-column:1/3}
    #liquidations tr>:nth-child(2){text-align:right}#liquidations tr>:nth-child(3){text-align:left}}
    @media (max-width:480px){#finality svg text{font-size:14px}}
    """

  /// Fetches the page when a block became final, once a second at most, and replaces what changed; what the reader has
  /// opened stays open. It also fetches every five seconds, which shows a stalled chain and a node that no longer answers.
  /// A broken stream is replaced by a new one: the page needs no past events, and a proxy's 502 ends an EventSource for good.
  static let script = """
    let due=false,busy=false,streaming=false,reachable=true,tried=Date.now(),updated=new Date();
    function show(){const live=document.getElementById('live');document.body.classList.toggle('lost',!reachable);
    live.textContent=!reachable?'connection lost, reconnecting; figures from '+updated.toLocaleTimeString():
    streaming?'live':'reconnecting'}
    async function refresh(){if(busy||document.hidden||!due&&Date.now()-tried<5000)return;busy=true;due=false;tried=Date.now();
    try{const r=await fetch('/',{cache:'no-store',signal:AbortSignal.timeout(5000)});if(!r.ok)throw 0;
    const text=await r.text(),page=new DOMParser().parseFromString(text.slice(text.indexOf('<body>')),'text/html');
    for(const id of ['halts','state','warnings','tiles','interchain','foot'])swap(document.getElementById(id),page.getElementById(id));
    for(const old of document.querySelectorAll('section,.quote'))swap(old,page.getElementById(old.id));charts.forEach(plot);
    reachable=true;updated=new Date()}catch{reachable=false}busy=false;show()}
    function swap(old,fresh){if(!old||!fresh)return;for(const d of fresh.querySelectorAll('details')){
    const was=document.getElementById(d.id);if(was)d.open=was.open}
    if(old.outerHTML!==fresh.outerHTML)old.replaceWith(document.adoptNode(fresh))}
    function connect(){const events=new EventSource('/v1/stream?topics=blocks');
    events.onopen=()=>{streaming=due=true};events.addEventListener('block',()=>{due=true});
    events.onerror=()=>{events.close();streaming=false;due=true;show();setTimeout(connect,2000)}}
    connect();setInterval(refresh,1000);
    """
}
