// One process with a gateway, a log of a single member, and a hundred lots that players watch, for `watchers.ts`.
//
// The way of every frame is the shipped one: WebSocket adapter, gateway, live queries. The log answers in the same process,
// so its part is in the figures, too.
import { feature, t, table, takes, world } from 'bluemarble';
import { openHttp } from '../../src/adapters/node/http/http.ts';
import { issueToken } from '../../src/services/log-ins/token.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { plainSecrets, TinyWorld } from '../../test/support/tiny-world.ts';
import { lotOfBid, lotsAfter } from './lots.ts';

const TICK_MS = 10;

export interface Request {
  readonly kind: 'change' | 'usage' | 'seats';
  readonly count: number;
}

const auction = feature('linearizable', {
  lots: table({ lot: t.id, title: t.text(40), seller: t.player, gold: t.int }),
})
  .commands({
    open: takes(
      { title: t.text(40) },
      ({ lots, player }, { title }) => lots.insert({ title, seller: player, gold: 0 }).lot,
    ),
    bid: takes({ lot: t.int, gold: t.int }, ({ lots }, { lot, gold }) => void lots.update(lot, { gold })),
  })
  .queries({ lots: ({ lots }) => lots.all() });

const tiny = new TinyWorld(undefined, world({ auction }) as readonly Feature[]);
const { link, session } = await tiny.loggedIn('seller');
let number = 0;
/** A refusal ends this process, and so fails the benchmark. */
async function call(name: string, args: object): Promise<void> {
  const outcome = await link.call(name, args, `${session}.${++number}`);
  if (outcome['kind'] !== 'done') throw new Error(`${name} was not done: ${JSON.stringify(outcome)}`);
}
for (const { title } of lotsAfter(0)) await call('auction.open', { title });
const { port } = await openHttp({
  host: '127.0.0.1',
  port: 0,
  logger: { log: () => {} },
  routes: { health: () => true, ready: () => true, status: () => null, metrics: () => '', audit: () => null },
  players: tiny.players,
  limits: { linksMax: 16_000 },
});
setInterval(() => tiny.clock.advance(TICK_MS), TICK_MS);

process.on('message', ({ kind, count }: Request) => {
  if (kind === 'change') void call('auction.bid', { lot: lotOfBid(count), gold: count });
  else if (kind === 'usage') process.send?.(process.cpuUsage());
  else {
    const expiresAtMs = tiny.clock.wallMs() + 86_400_000;
    const players = Array.from({ length: count }, (_, place) => 1_000 + place);
    process.send?.(players.map((player) => issueToken(plainSecrets(), { player, session: player, expiresAtMs })));
  }
});
process.on('disconnect', () => process.exit(0));
process.send?.(port);
