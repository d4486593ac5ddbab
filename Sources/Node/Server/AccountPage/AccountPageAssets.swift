// The script of the account page, and the style that it adds to the dashboard's.

enum AccountPageAssets {
  static let style: String = """
    form{display:flex;gap:6px;flex:1 1 340px;max-width:720px;margin-left:auto}
    input,form button{font:inherit;color:inherit;background:var(--card);border:1px solid var(--rule);border-radius:6px;
    padding:5px 10px}input{flex:1;min-width:0}form button{cursor:pointer}
    #underlyings>section{margin-bottom:12px}#underlyings .two{align-items:stretch}
    #levels td:last-child{white-space:normal;padding-left:24px}#levels th:last-child{padding-left:24px}
    section>.scenario,.scroll+p{margin:12px 0}.value{padding-left:76px;padding-right:24px}.value .curve{height:230px}
    .zero{stroke:var(--soft)}.limit{stroke:currentColor;stroke-dasharray:2 3;stroke-width:1.5}
    .initial{color:var(--soft)}.maintenance{color:var(--s4)}.stop{color:var(--bad)}
    .legend .key-limit{width:0;height:12px;border-left:2px dotted}
    #positions .scroll,#orders .scroll,#stops .scroll{max-height:70vh}
    #positions caption,#orders caption,#stops caption{caption-side:top;padding:0 0 4px}
    #positions thead,#orders thead,#stops thead{position:sticky;top:0;background:var(--card)}
    nav{display:flex;flex-wrap:wrap;gap:4px;margin-bottom:8px}
    nav a{padding:2px 8px;border:1px solid var(--rule);border-radius:6px;text-decoration:none;font-size:12px}
    nav a[aria-current]{background:var(--s0);color:var(--card)}
    @media (max-width:760px){input{font-size:16px}.value{padding-left:62px;padding-right:16px}.value .curve{height:190px}
    .tiles{grid-template-columns:1fr 1fr}.tiles>:first-child{grid-column:1/3}
    #levels tr>:last-child{display:none}.limits td{white-space:normal}
    #positions tr,#orders tr,#stops tr{display:grid;grid-template-columns:repeat(12,1fr);padding:2px 0;
    border-bottom:1px solid var(--rule)}
    #positions tr>*,#orders tr>*,#stops tr>*{border:0;min-width:0;padding:0 2px;white-space:normal;overflow-wrap:anywhere;
    grid-column:span 3}
    #positions tr>:first-child,#orders tr>:first-child,#stops tr>:first-child{grid-column:span 9;font-weight:600}
    #positions tr>:nth-child(n+3):nth-child(-n+5){grid-column:span 4}
    #orders tr>:nth-child(2),#stops tr>:nth-child(2){text-align:right}
    #orders tr>:last-child,#stops tr>:last-child{grid-column:span 6}}
    """

  /// Fetches the page again after the pause that it names, while it is visible, and changes only what differs. That keeps the
  /// reader's place in a long list. It opens no stream, because a client has few of those and its programs need them.
  static let script: String = """
    const live=document.getElementById('live');let updated=new Date();
    function patch(old,fresh){if(old.isEqualNode(fresh))return;
    if(!old.cloneNode().isEqualNode(fresh.cloneNode()))return old.replaceWith(fresh);
    const olds=[...old.childNodes],news=[...fresh.childNodes];
    news.forEach((node,place)=>olds[place]?patch(olds[place],node):old.append(node));
    olds.slice(news.length).forEach(node=>node.remove())}
    async function refresh(){let pause=Number(document.getElementById('pause')?.textContent)||1,trouble='connection lost, reconnecting';
    if(!document.hidden){try{
    const reply=await fetch(location.href,{cache:'no-store',signal:AbortSignal.timeout(10000)}),text=await reply.text();
    if(reply.status==429){trouble='the node asks for fewer requests';pause=Number(reply.headers.get('Retry-After'))||1}
    const fresh=new DOMParser().parseFromString(text.slice(text.indexOf('<body>')),'text/html').querySelector('main');
    if(fresh?.querySelector('#height')){patch(document.querySelector('main'),fresh);updated=new Date();trouble=''}}catch{}
    document.body.classList.toggle('lost',!!trouble);
    live.textContent=trouble?trouble+'; figures from '+updated.toLocaleTimeString():'live'}
    setTimeout(refresh,1000*pause)}
    setTimeout(refresh,1000);
    """
}
