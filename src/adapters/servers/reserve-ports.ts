// Reserves a TCP port for a server that starts later, or restarts.
//
// Two processes could both find a port free before either server listens. So each first binds the UDP port of the same
// number. That doesn't hinder the server, and the system ends the reservation with the process.
import { createSocket } from 'node:dgram';

/** Returns `false` if this process or another has reserved the port already. */
function reservePort(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref();
  return new Promise((resolve, reject) => {
    socket.once('error', (cause: NodeJS.ErrnoException) => {
      socket.close();
      if (cause.code === 'EADDRINUSE' || cause.code === 'EACCES') resolve(false);
      else reject(cause);
    });
    socket.bind(port, '127.0.0.1', () => resolve(true));
  });
}

/** Stops at the first port that is reserved already. */
export async function reservePorts(ports: readonly number[]): Promise<boolean> {
  for (const port of ports) if (!(await reservePort(port))) return false;
  return true;
}
