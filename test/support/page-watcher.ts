// Somebody at one machine of a world: he plays, and looks at the page that this machine serves.
//
// `machines.test.ts` runs one on each. He says what the page shows once everybody has come, and stays.
import { WebSocket } from 'ws';
import { connect } from '../../src/client/index.ts';
import { retryUntilDecided } from '../../src/crowd/insist.ts';
import { WorldModel } from '../../src/dashboard/world-model.ts';
import { decodeCrowd, CROWD, type FromWorld } from '../../src/wire/page/watch.ts';

const [page = '', gateway = '', name = '', lat, lon, wanted] = process.argv.slice(2);
const { signal } = new AbortController();
const client = connect({ urls: [gateway] });
for (const ask of [
  () => client.register({ name, password: 'long enough' }),
  () => client.enter({ lat: Number(lat), lon: Number(lon) }),
]) {
  const outcome = await retryUntilDecided<unknown>(ask, signal);
  if (outcome?.kind !== 'done') throw new Error(`${name}: ${JSON.stringify(outcome)}`);
}

const model = new WorldModel();
let hasReported = false;
const socket = new WebSocket(page);
socket.on('message', (data: Buffer, isBinary) => {
  if (isBinary) {
    if (data[0] === CROWD) model.crowd.take(decodeCrowd(data));
  } else {
    const frame = JSON.parse(data.toString()) as FromWorld;
    model.heard(frame, Date.now());
    if (frame.kind === 'look') socket.send(JSON.stringify({ seen: frame.number }));
  }
  notify();
});

function notify(): void {
  const regions = model.facts?.regions ?? [];
  const players = model.crowd.countsOf(regions.length);
  const nodes = model.look?.view.nodes.filter(({ condition }) => condition === 'up').map((node) => node.name) ?? [];
  const isWhole = model.crowd.count === Number(wanted) && nodes.length === model.facts?.nodes.length;
  if (hasReported || !isWhole) return;
  hasReported = true;
  const lives = regions.filter((_, region) => model.isLive(region, Date.now())).map((region) => region.name);
  console.log(JSON.stringify({ nodes, players, lives }));
}
