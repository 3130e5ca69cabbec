// Players who watch a query in a world of real processes, while its leader and a gateway are killed.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/client/index.ts';
import type world from '../../support/auction-world.ts';
import type { WatchedFrame } from '../../../src/wire/clients/live-queries.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, order, until, upSharded } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const WORLD = fileURLToPath(new URL('../../support/auction-world.ts', import.meta.url));
/** The numbers of region nodes. */
const [WEST, EAST] = [4, 5];

test(
  'players of two shards see each new lot, though the leader dies and then the gateway of one of them',
  { skip: untilNight },
  async (t) => {
    const { world: running, basePort } = await upSharded(t, 2, '--world', WORLD);
    await until(running, allUp);
    const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
    const enter = (name: string, ...nodes: number[]) =>
      connect<typeof world>(
        nodes.map((node) => `ws://127.0.0.1:${basePort + node}`),
        patience,
      ).enter({ name, password: 'a long password' });
    const [ann, bob] = [await enter('ann', WEST, EAST), await enter('bob', EAST)];
    t.after(() => [ann, bob].forEach(({ session }) => session.close()));
    const seen: Record<string, readonly string[]> = {};
    const sentToAnn: WatchedFrame[] = [];
    const sees = (who: string, wanted: readonly string[]): Promise<unknown> =>
      waitUntil(`${who} sees ${String(wanted)}`, () => Promise.resolve(String(seen[who]) === String(wanted)));

    const titles = Array.from({ length: 12 }, (_, place) => `a rope of ${place} metres`);
    for (const title of titles) await ann.auction.open({ title }).orThrow();
    ann.session.client.on('watched', (frame) => sentToAnn.push(frame as WatchedFrame));
    ann.auction.lots.watch((lots) => (seen['ann'] = lots.map(({ title }) => title)));
    bob.auction.lots.watch((lots) => (seen['bob'] = lots.map(({ title }) => title)));
    bob.auction.mine.watch((lots) => (seen['of bob'] = lots.map(({ title }) => title)));
    await Promise.all([sees('ann', titles), sees('bob', titles), sees('of bob', [])]);
    await order(running, { kind: 'kill', nodes: ['leader:economy'] });
    await bob.auction.open({ title: 'a lamp' }).orThrow();
    await Promise.all([sees('ann', [...titles, 'a lamp']), sees('bob', [...titles, 'a lamp'])]);
    const sent = sentToAnn.length;
    await order(running, { kind: 'kill', nodes: ['west'] });
    // If the list changed first, a gateway that never saw ann's version would have to send it whole.
    await waitUntil('ann watches again', () => sentToAnn.length > sent);
    await bob.auction.open({ title: 'a map' }).orThrow();
    await Promise.all([sees('ann', [...titles, 'a lamp', 'a map']), sees('of bob', ['a lamp', 'a map'])]);
    const whole = sentToAnn.flatMap(({ value }, place) => (value === undefined ? [] : [place]));
    assert.deepEqual(whole, [0], 'the whole list is sent once, and not again by another gateway');
  },
);
