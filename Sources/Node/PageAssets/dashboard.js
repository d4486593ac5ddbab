// Keeps the dashboard up to date. It follows prices.js in the page, and uses its `charts` and `plot`.
//
// It fetches the page when a block became final, once a second at most, and replaces what changed. It also fetches every
// five seconds, which shows a stalled chain and a node that no longer answers.

const pollMs = 5000;
const reconnectMs = 2000;

let isDue = false;
let isFetching = false;
let isStreaming = false;
let isReachable = true;
let triedAt = Date.now();
let updatedAt = new Date();

function showConnection() {
  const lost = `connection lost, reconnecting; figures from ${updatedAt.toLocaleTimeString()}`;
  const streamState = isStreaming ? "live" : "reconnecting";
  document.body.classList.toggle("lost", !isReachable);
  document.getElementById("live").textContent = isReachable ? streamState : lost;
}

async function fetchPage() {
  const reply = await fetch("/", { cache: "no-store", signal: AbortSignal.timeout(pollMs) });
  if (!reply.ok) throw new Error(`status ${reply.status}`);
  const text = await reply.text();
  // The head is left out, because its style has another nonce than this page's policy allows.
  return new DOMParser().parseFromString(text.slice(text.indexOf("<body>")), "text/html");
}

// What the reader has opened stays open.
function swap(old, fresh) {
  if (!old || !fresh) return;
  for (const details of fresh.querySelectorAll("details")) {
    const shown = document.getElementById(details.id);
    if (shown) details.open = shown.open;
  }
  if (old.outerHTML !== fresh.outerHTML) old.replaceWith(document.adoptNode(fresh));
}

async function refresh() {
  if (isFetching || document.hidden) return;
  if (!isDue && Date.now() - triedAt < pollMs) return;
  isFetching = true;
  isDue = false;
  triedAt = Date.now();
  try {
    const page = await fetchPage();
    for (const id of ["halts", "state", "warnings", "tiles", "interchain", "foot"]) {
      swap(document.getElementById(id), page.getElementById(id));
    }
    for (const old of document.querySelectorAll("section, .quote")) swap(old, page.getElementById(old.id));
    charts.forEach(plot);
    isReachable = true;
    updatedAt = new Date();
  } catch {
    isReachable = false;
  }
  isFetching = false;
  showConnection();
}

// A broken stream is replaced by a new one: the page needs no past events, and a proxy's 502 ends an EventSource for good.
function connect() {
  const events = new EventSource("/v1/stream?topics=blocks");
  events.onopen = () => {
    isStreaming = true;
    isDue = true;
  };
  events.addEventListener("block", () => (isDue = true));
  events.onerror = () => {
    events.close();
    isStreaming = false;
    isDue = true;
    showConnection();
    setTimeout(connect, reconnectMs);
  };
}

connect();
setInterval(refresh, 1000);
