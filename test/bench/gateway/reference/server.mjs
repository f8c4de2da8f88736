// Serves viewers as the gateway does, with the reference implementation of Socket.IO.
// Clients enter rooms by register_room. Each line of the standard input is a running
// count, and goes to the room of its video.
//
//   node server.mjs PORT

import { createServer } from "node:http";
import { createInterface } from "node:readline";
import { Server } from "socket.io";

const http = createServer().listen(Number(process.argv[2]), "127.0.0.1");
const io = new Server(http, {
  pingInterval: 25000,
  pingTimeout: 60000,
  perMessageDeflate: { threshold: 1024 },
});

io.on("connection", (socket) => {
  socket.on("register_room", ({ rooms }) => {
    for (const room of socket.rooms) {
      if (room !== socket.id) socket.leave(room);
    }
    for (const room of rooms) socket.join(room);
  });
});

createInterface({ input: process.stdin }).on("line", (line) => {
  const counts = JSON.parse(line);
  io.to(counts.video_uid).emit("live_counts", counts);
});

process.on("SIGTERM", () => process.exit(0));
