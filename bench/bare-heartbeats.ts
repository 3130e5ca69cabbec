// Bare Node.js processes that only exchange a world's heartbeats. No idle world with these heartbeats can cost less.
//
// `idle.ts` measures them after each world. A heartbeat is one byte, and all logs with the same leader share it.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { COPY_DEFAULTS } from '../src/protocols/primary/state.ts';
import { RAFT_DEFAULTS } from '../src/protocols/raft/state.ts';
import type { WorldView } from '../src/wire/status/world-view.ts';

/** It answers each heartbeat, and sends its own at the machine's ticks, as a node does. */
const PROGRAM = `
const net = require('node:net');
const beat = Buffer.alloc(1);
const nowMs = () => Number(process.hrtime.bigint() / 1_000_000n);
const server = net.createServer({ noDelay: true }, (socket) => {
  socket.on('data', () => socket.write(beat)).on('error', () => process.exit());
});
server.listen(0, '127.0.0.1', () => process.send(server.address().port));
process.on('disconnect', () => process.exit());
process.on('message', ({ everyMs, ports }) => {
  const dial = (port) => net.connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => process.exit());
  const sockets = ports.map((port) => dial(port).resume());
  (function send() {
    for (const socket of sockets) socket.write(beat);
    setTimeout(send, everyMs - (nowMs() % everyMs));
  })();
});`;

/** Starts one process for each node of the view. The caller ends them. */
export async function startBareHeartbeats(view: WorldView): Promise<readonly ChildProcess[]> {
  const nodes = await Promise.all(
    view.nodes.map(async ({ name }) => {
      const child = spawn(process.execPath, ['-e', PROGRAM], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
      const [port] = await once(child, 'message');
      return { name, child, port: Number(port) };
    }),
  );
  for (const from of nodes) {
    for (const [everyMs, others] of Map.groupBy(nodes, (to) => periodMs(view, from.name, to.name)))
      if (everyMs !== undefined) from.child.send({ everyMs, ports: others.map(({ port }) => port) });
  }
  return nodes.map(({ child }) => child);
}

/** Returns how often one node sends heartbeats to another, if it does. */
function periodMs({ groups, regions }: WorldView, from: string, to: string): number | undefined {
  const isReceiver = ({ name }: { readonly name: string }): boolean => name === to && to !== from;
  if (groups.some(({ leader, members }) => leader === from && members.some(isReceiver)))
    return RAFT_DEFAULTS.heartbeatMs;
  const isPrimary = regions.some(({ primary, copies }) => primary === from && copies.some(isReceiver));
  return isPrimary ? COPY_DEFAULTS.heartbeatMs : undefined;
}
