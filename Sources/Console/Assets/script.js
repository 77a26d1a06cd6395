"use strict";
// Pages render without this script, which keeps them up to date. When the event stream reports a change, it fetches the
// page again and patches the DOM.
const log = document.querySelector("[data-log]");
const logForm = document.querySelector(".log form"), logState = document.querySelector("[data-log-state]");
const state = document.querySelector(".state");
let stream, heard = Date.now();

function renew(old, fresh) {
  if (old.matches("[data-log], [data-log-state], input:not([type=hidden])")) return;
  // A list keeps the user's choice, even if that option has moved or is gone.
  const choice = old.localName === "select" && old.length ? old.value : null;
  if (choice !== null && ![...fresh.options].some((option) => option.value === choice)) return;
  if (old.localName === "details") fresh.open = old.open;
  for (const { name } of [...old.attributes]) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  const present = [...old.childNodes], wanted = [...fresh.childNodes];
  wanted.forEach((node, index) => {
    const there = present[index];
    if (!there) old.append(node);
    else if (there.nodeType !== node.nodeType || there.nodeName !== node.nodeName) there.replaceWith(node);
    else if (node.nodeType === Node.ELEMENT_NODE) renew(there, node);
    else if (there.data !== node.data) there.data = node.data;
  });
  present.slice(wanted.length).forEach((node) => node.remove());
  if (choice !== null && old.value !== choice) old.value = choice;
}

// Greys the page out. The next refresh that succeeds undoes this.
function markStale(reason) {
  state.textContent = "▲ " + reason;
  document.title = document.title.replace("✓", "✕");
  document.querySelector("main").classList.add("stale");
  const notice = document.querySelector(".outdated");
  notice.textContent ||= `This page shows the state of ${local(heard)}. Anything on it may have changed since.`;
}

// Only one fetch runs at a time. A change during a fetch triggers another one afterwards.
let asked = false, changed = false;
async function refresh() {
  if (document.querySelector("[data-static]")) return void (heard = Date.now());
  changed = true;
  if (asked) return;
  asked = true;
  try {
    while (changed) {
      changed = false;
      const answer = await fetch(location.pathname + location.search, { credentials: "same-origin" });
      if (answer.status === 401) {
        markStale("logged out: reload to log in");
        heard = Infinity;
      }
      if (!answer.ok) break;
      const page = new DOMParser().parseFromString(await answer.text(), "text/html");
      arrange(page);
      document.title = page.title;
      const tasks = logForm?.dataset.tasks;
      renew(document.querySelector("main"), page.querySelector("main"));
      renew(state, page.querySelector(".state"));
      heard = Date.now();
      // An open log does not know the replica numbers of tasks that start later.
      if (logForm?.elements.replica.value && tasks !== logForm.dataset.tasks) follow();
    }
  } catch {
    // The next event retries. Until then, the page shows the age of its data.
  } finally {
    asked = false;
  }
}

// Clicking a column header sorts the table, and a second click reverses the order. The search box filters rows.
const find = document.querySelector("[name=q]");
const sorted = new Map();
// Formats a time in the user's time zone, which only the browser knows. Today's times omit the date.
function local(text, second) {
  const time = new Date(text), now = new Date(), day = time.toDateString() === now.toDateString() ? {} : { day: "numeric", month: "short" };
  return time.toLocaleString([], { ...day, hour: "2-digit", minute: "2-digit", second, hourCycle: "h23" });
}
const ticks = { day: { day: "numeric", month: "short" }, hour: { hour: "2-digit", minute: "2-digit", hourCycle: "h23" } };
function arrange(page) {
  for (const time of page.querySelectorAll("main time")) {
    const format = ticks[time.dataset.tick];
    time.textContent = format ? new Date(time.dateTime).toLocaleString([], format) : local(time.dateTime);
  }
  const word = find?.value.toLowerCase() ?? "";
  page.querySelectorAll("main table").forEach((table, number) => {
    const [column, sign] = sorted.get(number) ?? [];
    const value = (row) => row.cells[column]?.dataset.n ?? row.cells[column]?.textContent ?? "";
    const compare = (a, b) => a - b || a.localeCompare(b, undefined, { numeric: true });
    const rows = [...table.tBodies[0].rows];
    if (sign) table.tBodies[0].append(...rows.sort((a, b) => sign * compare(value(a), value(b))));
    for (const row of rows) row.hidden = !(row.textContent + (row.querySelector("a")?.getAttribute("href") ?? "")).toLowerCase().includes(word);
    for (const head of table.querySelectorAll("thead th")) {
      head.tabIndex = 0;
      // On a phone, each cell shows its column's name.
      for (const row of rows) row.cells[head.cellIndex]?.setAttribute("data-label", head.textContent);
      head.ariaSort = sign && head.cellIndex === column ? (sign > 0 ? "ascending" : "descending") : null;
    }
  });
}
function sort(event) {
  const head = event.target.closest("main thead th");
  if (!head) return;
  const number = [...document.querySelectorAll("main table")].indexOf(head.closest("table"));
  const [column, sign] = sorted.get(number) ?? [];
  sorted.set(number, [head.cellIndex, column === head.cellIndex ? -sign : 1]);
  arrange(document);
}
find?.addEventListener("input", () => arrange(document));
document.addEventListener("click", sort);

// Keyboard shortcuts, which are disabled in input fields and terminals.
document.addEventListener("keydown", (event) => {
  if (event.key === "Enter") sort(event);
  if (event.target.closest("input, select, [data-terminal]") || event.ctrlKey || event.metaKey || event.altKey) return;
  const links = [...document.querySelectorAll("main a, main button")].filter((link) => link.offsetParent);
  const place = links.indexOf(document.activeElement);
  const keys = {
    "/": () => find?.select(), "?": () => location.assign("/find"), l: () => log?.focus(),
    j: () => links[place + 1]?.focus(), k: () => links[place - 1]?.focus(),
    t: () => document.querySelector("form[action='/terminals'] button")?.click(),
  };
  const action = keys[event.key] ?? (/^[1-9]$/.test(event.key) && (() => document.querySelectorAll("nav a:first-child")[event.key - 1]?.click()));
  if (!action) return;
  event.preventDefault();
  action();
});

// Terminal input is sent in order, one request at a time. The screen refreshes like any other page.
const shell = document.querySelector("[data-terminal]");
const names = {
  Enter: "Enter", Tab: "Tab", Backspace: "BSpace", Escape: "Escape", Delete: "DC", Insert: "IC", Home: "Home", End: "End",
  PageUp: "PPage", PageDown: "NPage", ArrowUp: "Up", ArrowDown: "Down", ArrowLeft: "Left", ArrowRight: "Right",
};
let typed = [], isSending = false;
async function send(kind, text) {
  typed.push([kind, text]);
  if (isSending) return;
  isSending = true;
  while (typed.length) {
    const body = JSON.stringify(typed);
    typed = [];
    await fetch(location.pathname, { method: "POST", body }).catch(() => {});
  }
  isSending = false;
}
function fit() {
  const look = getComputedStyle(shell), pen = document.createElement("canvas").getContext("2d");
  pen.font = look.font;
  const columns = (shell.clientWidth - 2 * parseFloat(look.paddingLeft)) / pen.measureText("0").width;
  const rows = (shell.clientHeight - 2 * parseFloat(look.paddingTop)) / parseFloat(look.lineHeight);
  send("size", `${Math.floor(columns)}x${Math.floor(rows)}`);
}
if (shell) {
  shell.focus();
  fit();
  addEventListener("resize", fit);
  shell.addEventListener("paste", (event) => send("paste", event.clipboardData.getData("text")));
  shell.addEventListener("keydown", (event) => {
    const isCopy = event.ctrlKey && (event.shiftKey || event.key === "v" || (event.key === "c" && String(getSelection())));
    const name = names[event.key] ?? (/^F\d+$/.test(event.key) ? event.key : null);
    if (event.metaKey || event.isComposing || isCopy || !(name || [...event.key].length === 1)) return;
    event.preventDefault();
    const held = (event.ctrlKey ? "C-" : "") + (event.altKey ? "M-" : "");
    if (name || held) send("key", held + (name ?? event.key)); else send("text", event.key);
  });
}

// The level of a log line, from its `level` field or else from the first such word near its start.
const levels = {
  error: /^(emerg(ency)?|alert|crit(ical)?|fatal|panic|severe|err(or)?|[EFC]|50|60)$/i, warning: /^(warn(ing)?|wrn|W|40)$/i,
  debug: /^(debug|dbg|trace|[DT]|10|20)$/i,
};
function levelOf(text) {
  const field = /\b(?:level|lvl|severity)"?\s*[=:]\s*"?(\w+)/i, letter = /\[([EFCWIDT])\]/;
  const capitals = /\b(EMERG|CRIT(?:ICAL)?|FATAL|PANIC|SEVERE|ERR(?:OR)?|WARN(?:ING)?|WRN|NOTICE|INFO|DEBUG|DBG|TRACE)\b/;
  const marked = /(?:^|[[:])(emerg|alert|crit|fatal|panic|error|warn(?:ing)?|notice|info|debug)[\]:]/i;
  const start = text.slice(0, 120);
  const word = (field.exec(text) ?? capitals.exec(start) ?? letter.exec(start) ?? marked.exec(start))?.[1] ?? "";
  return Object.keys(levels).find((level) => levels[level].test(word)) ?? "";
}

function element(name, text) {
  return Object.assign(document.createElement(name), { textContent: text });
}

// Appends log lines. They are untrusted, so they are inserted as plain text without control sequences.
function lines(event) {
  const atEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 40;
  for (const { source, text, stream: from, time } of JSON.parse(event.data)) {
    const plain = text.replace(/\x1b\[[0-9;:?]*[A-Za-z]|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)/g, "").replace(/[\x00-\x08\x0b-\x1f\x7f]/g, "");
    const row = element("div", ""), replica = element("i", source.replace(log.dataset.log + ".", "#") + " ");
    replica.title = from ? `${source}, ${from}` : source;
    row.className = levelOf(plain);
    row.append(element("i", (time && local(time, "2-digit")) + " "), replica, element("span", plain));
    row.hidden = !matches(row);
    row.time = time;
    // Insert the line by its time, because each task first sends its own backlog.
    let before = log.lastElementChild;
    while (time && before?.time > time) before = before.previousElementSibling;
    if (before) before.after(row); else log.prepend(row);
  }
  while (log.childElementCount > 3500) log.firstElementChild.remove();
  if (atEnd) log.scrollTop = log.scrollHeight;
  showLogState();
}

let logNotice = "";
function showLogState(notice = logNotice) {
  logNotice = notice;
  const lack = log.childElementCount ? "No lines match the filter." : "There are no log lines for this selection.";
  logState.textContent = notice || (log.querySelector("div:not([hidden])") ? "" : lack);
}

function logQuery() {
  const query = new URLSearchParams([...new FormData(logForm)].filter(([, value]) => value));
  for (const name of ["from", "until"]) if (query.has(name)) query.set(name, new Date(query.get(name)).toJSON());
  return "?" + query;
}
logForm?.addEventListener("change", ({ target }) => {
  // A period and exact times replace each other.
  const { since, from, until } = logForm.elements;
  if (target === since) from.value = until.value = "";
  if (target === from || target === until) since.value = "";
  follow();
});
// Submitting the form would end the event stream, and would show a failure in place of the page.
logForm?.addEventListener("submit", async (event) => {
  event.preventDefault();
  showLogState("Preparing the download …");
  try {
    const answer = await fetch("/log" + logQuery());
    if (!answer.ok) throw new Error(answer.status === 401 ? "Reload the page to log in." : await answer.text());
    const href = URL.createObjectURL(await answer.blob());
    Object.assign(document.createElement("a"), { href, download: log.dataset.log + ".log" }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60000);
    showLogState("");
  } catch (problem) {
    showLogState("The download failed. " + problem.message);
  }
});

const filter = document.querySelector(".log input");
const matches = (row) => row.textContent.toLowerCase().includes(filter.value.toLowerCase());
filter?.addEventListener("input", () => { for (const row of log.children) row.hidden = !matches(row); showLogState(); });

function follow() {
  stream?.close();
  if (document.hidden) return;
  const more = log ? logQuery() : shell ? "?terminal=" + location.pathname.split("/").pop() : "";
  stream = new EventSource("/live" + more);
  stream.addEventListener("change", refresh);
  if (log) {
    log.textContent = "";
    showLogState("Loading …");
    stream.addEventListener("history", (event) => { log.textContent = logNotice = ""; lines(event); });
    stream.addEventListener("lines", lines);
    stream.addEventListener("problem", (event) => showLogState(JSON.parse(event.data)));
  }
  // EventSource does not reconnect after an HTTP error, such as one from a restarting host, so reconnect here.
  const own = stream;
  stream.addEventListener("error", () => {
    if (own.readyState === EventSource.CLOSED && own === stream && heard !== Infinity) setTimeout(() => { refresh(); follow(); }, 3000);
  });
}

if (state) {
  arrange(document);
  follow();
  document.addEventListener("visibilitychange", follow);
  setInterval(() => {
    const seconds = Math.round((Date.now() - heard) / 1000);
    if (seconds > 20) markStale("not live for " + seconds + " seconds");
  }, 1000);
}
// A registered passkey logs in by signing the page's challenge. An invitation link registers a new passkey.
const wall = document.querySelector("[data-passkey]");
const base64 = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes)));
async function enter() {
  const link = location.pathname === "/join" ? location.hash.slice(1) : "", id = location.hostname;
  const [person, , , , number] = link.split(".");
  const bytes = (text) => new TextEncoder().encode(text), challenge = bytes(link || wall.dataset.passkey);
  const said = document.querySelector("[role=status]");
  try {
    // Only 403 means that the link is invalid.
    const known = link && await fetch("/join", { method: "POST", body: link });
    if (known.status === 403) throw new Error(await known.text());
    // A new passkey overwrites one with the same user.id, so each link supplies its own ID.
    const { rawId, response } = link
      ? await navigator.credentials.create({ publicKey: {
          challenge, rp: { id, name: "Trivet" }, user: { id: bytes(number), name: person, displayName: person },
          pubKeyCredParams: [-7, -257].map((alg) => ({ type: "public-key", alg })),
          authenticatorSelection: { residentKey: "required", userVerification: "required" },
        } })
      : await navigator.credentials.get({ publicKey: { challenge, rpId: id, userVerification: "required" } });
    const body = JSON.stringify({
      id: base64(rawId), client: base64(response.clientDataJSON), link,
      authenticator: base64(response.authenticatorData ?? response.getAuthenticatorData()),
      proof: base64(response.signature ?? response.getPublicKey()),
    });
    const answer = await fetch("/enter", { method: "POST", body });
    // A reload keeps the fragment of the site's address, which the browser carries through the redirects.
    if (answer.ok && location.pathname === "/pass") location.reload();
    else if (answer.ok) location.assign(link ? "/" : location.pathname + location.search);
    else said.textContent = await answer.text();
  } catch (problem) {
    said.textContent = problem.message;
  }
}
wall?.addEventListener("click", enter);

// The login code is in the URL fragment, which keeps it out of request URLs and logs.
const code = document.querySelector("input[name=code]");
if (code && location.hash.length > 1) {
  code.value = location.hash.slice(1);
  history.replaceState(null, "", location.pathname);
  code.form.submit();
}
