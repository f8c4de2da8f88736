// A viewer in JavaScript that stays, and reconnects as its library sees fit.
//
//   node stay.mjs client-4.5|client-newest polling|websocket URL ID...
//
// It prints "connected", "disconnected REASON", and "EVENT ID TOTAL" for each count.
// It runs until its standard input ends.

const [name, transport, url, ...ids] = process.argv.slice(2);
const { io } = await import(name);

const socket = io(url, { transports: [transport] });
socket.on("connect", () => {
  console.log("connected");
  socket.emit("register_room", { rooms: ids });
});
socket.on("disconnect", (reason) => console.log(`disconnected ${reason}`));
socket.onAny((event, count) => {
  if (event.startsWith("live_")) console.log(`${event} ${count.id ?? count.video_uid} ${count.total}`);
});
process.stdin.on("end", () => process.exit(0)).resume();
