// The dashboard's chart of each index over the last two hours. It draws the prices that the page has seen, and the closes
// of one-minute candles where the node has them. A point is a pair of milliseconds since 1970 and a price.

const minuteMs = 60_000;
const windowMs = 120 * minuteMs;
// The line breaks where there was no price for longer than this.
const gapMaxMs = 2 * minuteMs;
// The page is refreshed once a second at most.
const seenMax = windowMs / 1000;

const charts = [...document.querySelectorAll("#prices article")].map((card) => {
  const chart = { card, seen: [], closes: [], asked: false, nextFetch: 0, note: "" };
  card.querySelector("figure").hidden = false;
  card.querySelector("button").onclick = () => {
    chart.asked = true;
    plot(chart);
  };
  return chart;
});

async function fetchCandles(chart) {
  chart.nextFetch = Date.now() + minuteMs;
  try {
    const path = `/v1/candles/${chart.card.dataset.symbol}?interval=1m&limit=120&consistency=local`;
    const reply = await fetch(path, { signal: AbortSignal.timeout(20_000) });
    if (reply.ok) {
      chart.note = "";
      chart.closes = (await reply.json()).candles
        .map((candle) => [Date.parse(candle.time) + minuteMs, Number(candle.close)])
        .filter((point) => point.every(Number.isFinite));
    } else if (reply.status === 503) {
      chart.note = "; the history is not ready";
      chart.nextFetch = Date.now() + 5000;
    } else {
      chart.note = "; no history";
    }
  } catch {
    chart.note = "; no history";
  }
  draw(chart);
}

// Takes the point that the node wrote into the card's quote, asks for candles if it is time to, and draws.
function plot(chart) {
  const { time, price, history } = chart.card.querySelector(".quote").dataset;
  if (Number(time) > (chart.seen.at(-1)?.[0] ?? 0)) chart.seen.push([Number(time), Number(price)]);
  if (chart.seen.length > seenMax) chart.seen.shift();
  chart.card.querySelector("button").hidden = history !== "unbuilt" || chart.asked;
  if ((history === "built" || chart.asked) && Date.now() >= chart.nextFetch) fetchCandles(chart);
  draw(chart);
}

function clock(time) {
  return new Date(time).toISOString().slice(11, 19);
}

// The content of an SVG of this size in pixels. `points` are in the order of time, and `latest` gets a dot.
function drawing(points, latest, width, height) {
  const [end, last] = latest;
  const start = Math.min(points[0][0], end - minuteMs / 2);
  const prices = points.map(([, price]) => price);
  const low = Math.min(...prices);
  const high = Math.max(...prices);
  // A flat line gets room too.
  const room = Math.max((high - low) / 10, last / 20_000);
  const bottom = low - room;
  const span = high + room - bottom;
  const digits = Math.min(6, Math.max(0, 1 - Math.floor(Math.log10(span))));
  const usd = (price) => price.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits });

  // The prices stand to the right, at 7 pixels a character, and the times below.
  const right = width - 12 - 7 * usd(high).length;
  const floor = height - 20;
  const x = (time) => (((time - start) / (end - start)) * right).toFixed(1);
  const y = (price) => (floor - ((price - bottom) / span) * (floor - 6)).toFixed(1);

  const axes = ["start", "middle", "end"].map((anchor, place) => {
    const price = bottom + (span * place) / 2;
    const time = start + ((end - start) * place) / 2;
    return (
      `<line class="grid" x1="0" x2="${right}" y1="${y(price)}" y2="${y(price)}"/>` +
      `<text x="${right + 8}" y="${y(price)}" dy="4">${usd(price)}</text>` +
      `<text x="${x(time)}" y="${floor + 16}" text-anchor="${anchor}">${clock(time)}</text>`
    );
  });
  const steps = points.map(([time, price], place) => {
    const isJoined = place > 0 && time - points[place - 1][0] <= gapMaxMs;
    // "h0" is a stroke of no length, which makes a lone point visible.
    return `${isJoined ? "L" : "M"}${x(time)} ${y(price)}h0`;
  });
  const line = `<path class="line s0" d="${steps.join("")}"/>`;
  return `${axes.join("")}${line}<circle class="bar" cx="${right}" cy="${y(last)}" r="3"/>`;
}

function draw({ card, seen, closes, note }) {
  const svg = card.querySelector("svg");
  const caption = card.querySelector("figcaption span");
  if (seen.length === 0) {
    caption.textContent = "Waiting for a price";
    return;
  }
  const [end, last] = seen.at(-1);
  const points = [...closes, ...seen].filter(([time]) => time <= end && time >= end - windowMs);
  points.sort((left, right) => left[0] - right[0]);
  svg.innerHTML = drawing(points, [end, last], svg.clientWidth, svg.clientHeight);

  const [since, first] = points[0];
  const percent = Math.round((last / first - 1) * 10_000) / 100;
  const change = `${percent < 0 ? "" : "+"}${percent.toFixed(2)}% since ${clock(since)} UTC`;
  caption.textContent = change + note;
  svg.setAttribute("aria-label", `${card.dataset.symbol} index, ${change}`);
}

charts.forEach(plot);
addEventListener("resize", () => charts.forEach(draw));
