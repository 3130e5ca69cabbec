// Ends the connections of a server that closes. One open connection would keep its process alive.
//
// Node's `closeAllConnections` misses a connection in its TLS handshake, and the closed server then keeps serving it.
import type { Server, Socket } from 'node:net';

/** Returns a function that destroys all open connections. Call this before the server listens. */
export function trackConnections(server: Server): () => void {
  const open = new Set<Socket>();
  // All connections share this listener, because a gateway has thousands.
  const forget = function (this: Socket): void {
    open.delete(this);
  };
  server.on('connection', (socket) => open.add(socket.on('close', forget)));
  return () => {
    for (const socket of open) socket.destroy();
  };
}
