// Keeps the account page up to date. While the page is visible, it is fetched again after the pause that it names.
// The script opens no stream, because a client has few of those and its programs need them.

const live = document.getElementById("live");
let updatedAt = new Date();

// Changes only what differs, which keeps the reader's place in a long list.
function patch(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  if (!old.cloneNode().isEqualNode(fresh.cloneNode())) return old.replaceWith(fresh);
  const olds = [...old.childNodes];
  const news = [...fresh.childNodes];
  news.forEach((node, place) => (olds[place] ? patch(olds[place], node) : old.append(node)));
  olds.slice(news.length).forEach((node) => node.remove());
}

async function refresh() {
  let pauseSeconds = Number(document.getElementById("pause")?.textContent) || 1;
  if (document.hidden) return setTimeout(refresh, 1000 * pauseSeconds);

  let trouble = "connection lost, reconnecting";
  try {
    const reply = await fetch(location.href, { cache: "no-store", signal: AbortSignal.timeout(10_000) });
    const text = await reply.text();
    if (reply.status === 429) {
      trouble = "the node asks for fewer requests";
      pauseSeconds = Number(reply.headers.get("Retry-After")) || 1;
    }
    // The head is left out, because its style has another nonce than this page's policy allows.
    const page = new DOMParser().parseFromString(text.slice(text.indexOf("<body>")), "text/html");
    const fresh = page.querySelector("main");
    if (fresh?.querySelector("#height")) {
      patch(document.querySelector("main"), fresh);
      updatedAt = new Date();
      trouble = "";
    }
  } catch {
    // `trouble` already says that the connection is lost.
  }
  document.body.classList.toggle("lost", trouble !== "");
  live.textContent = trouble ? `${trouble}; figures from ${updatedAt.toLocaleTimeString()}` : "live";
  setTimeout(refresh, 1000 * pauseSeconds);
}

setTimeout(refresh, 1000);
