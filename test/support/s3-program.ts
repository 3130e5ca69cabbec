// A program that runs SeaweedFS at the given address until SIGTERM. `machines.play` runs it on a machine of its own.
import { once } from 'node:events';
import { startS3 } from './s3-server.ts';

const server = await startS3({ host: process.argv[2] ?? '127.0.0.1' });
const alive = setInterval(() => {}, 60_000);
process.stdout.write(`${server.addressOf('world')}\n`);
await once(process, 'SIGTERM');
await server.stop();
clearInterval(alive);
process.stdout.write('stopped\n');
