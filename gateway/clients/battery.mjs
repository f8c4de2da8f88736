// Checks that the gateway handles rarely used features of Socket.IO as the reference server does.
//
//   node battery.mjs URL
//
// Each case runs against the reference server, which is started here, and against the gateway
// at URL, which must allow all origins. If a case fails against the reference server, the fault
// is in the case, not in the gateway. The exit status is 1 if any case fails.

import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { Server } from "socket.io";

const patience = 5_000; // milliseconds
const versions = ["client-4.5", "client-newest"];
const clients = Object.fromEntries(await Promise.all(versions.map(async (name) => [name, (await import(name)).io])));
const { WebSocket } = createRequire(import.meta.url)("ws");

const within = (promise, what) =>
  Promise.race([promise, new Promise((_, no) => setTimeout(() => no(new Error(`${what}: nothing for ${patience} ms`)), patience).unref())]);

const expect = (got, want, what) => {
  if (got !== want) throw new Error(`${what} is ${JSON.stringify(got)}, want ${JSON.stringify(want)}`);
};

/** Connects a client, sends something, and checks that the server still answers after that. */
async function use(version, url, options, send = () => {}) {
  const socket = clients[version](url, { reconnection: false, forceNew: true, ...options });
  try {
    const failed = new Promise((_, no) => {
      socket.on("connect_error", no);
      socket.on("disconnect", (reason) => no(new Error(`disconnected: ${reason}`)));
    });
    await within(Promise.race([once(socket, "connect"), failed]), "connect");
    send(socket);
    const answered = new Promise((yes) => socket.emit("register_room", { rooms: ["cat"] }, yes));
    await within(Promise.race([answered, failed]), "the answer to register_room");
  } finally {
    socket.off();
    socket.disconnect();
  }
}

/** Opens a WebSocket with these options, and waits for the server's first packet. */
async function open(url, protocols, options) {
  const ws = new WebSocket(`${url.replace("http", "ws")}/socket.io/?EIO=4&transport=websocket`, protocols, options);
  try {
    const [data] = await within(once(ws, "message"), "open packet"); // rejects with an error of the handshake
    expect(data.toString()[0], "0", "the first packet");
    return ws;
  } finally {
    ws.terminate();
  }
}

async function allows(url, path, init = {}) {
  const origin = "https://page.example";
  const answer = await within(fetch(url + path, { ...init, headers: { origin, ...init.headers } }), path);
  await answer.text();
  expect(answer.headers.get("access-control-allow-origin"), origin, "the allowed origin");
  expect(answer.headers.get("access-control-allow-credentials"), "true", "Access-Control-Allow-Credentials");
}

const polling = "/socket.io/?EIO=4&transport=polling";
const binary = (socket) => {
  socket.emit("b", Buffer.alloc(10));
  socket.emit("b", { one: Buffer.from([0]), two: Buffer.alloc(5000) });
};
const cases = {
  "credentials: handshake": (url) => allows(url, polling),
  "credentials: refusal": (url) => allows(url, `${polling}&sid=unknown`),
  "credentials: preflight": (url) =>
    allows(url, polling, {
      method: "OPTIONS",
      headers: { "access-control-request-method": "POST", "access-control-request-headers": "authorization" },
    }),
  "deflate: server_max_window_bits=15": (url) => open(url, [], { perMessageDeflate: { serverMaxWindowBits: 15 } }),
  "deflate: server_max_window_bits=10": (url) => open(url, [], { perMessageDeflate: { serverMaxWindowBits: 10 } }),
  "deflate: client_max_window_bits=10": (url) => open(url, [], { perMessageDeflate: { clientMaxWindowBits: 10 } }),
  "deflate: no context": (url) =>
    open(url, [], { perMessageDeflate: { serverNoContextTakeover: true, clientNoContextTakeover: true } }),
  "deflate: none": (url) => open(url, [], { perMessageDeflate: false }),
  "subprotocol: the first": async (url) => expect((await open(url, ["foo", "bar"], {})).protocol, "foo", "the subprotocol"),
};
for (const version of versions) {
  for (const transport of ["websocket", "polling"]) {
    const options = { transports: [transport] };
    cases[`${version}, ${transport}: binary`] = (url) => use(version, url, options, binary);
    cases[`${version}, ${transport}: forceBase64`] = (url) => use(version, url, { ...options, forceBase64: true }, binary);
    cases[`${version}, ${transport}: withCredentials`] = (url) => use(version, url, { ...options, withCredentials: true });
  }
  cases[`${version}: protocols`] = (url) => use(version, url, { transports: ["websocket"], protocols: ["foo"] });
}

const http = createServer();
const reference = new Server(http, { cors: { origin: true, credentials: true }, perMessageDeflate: true });
reference.on("connection", (socket) => socket.on("register_room", (_, answer) => answer({})));
http.listen(0, "127.0.0.1");
await once(http, "listening");

const servers = { reference: `http://127.0.0.1:${http.address().port}`, gateway: process.argv[2] };
let failed = 0;
for (const [name, run] of Object.entries(cases)) {
  for (const [server, url] of Object.entries(servers)) {
    try {
      await run(url);
    } catch (error) {
      failed++;
      console.log(`${server}: ${name}: ${error.message}`);
    }
  }
}
console.log(`${Object.keys(cases).length} cases, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
