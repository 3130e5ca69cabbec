// What `catchUp` answers if a log refuses to say how far its events have come.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, world } from 'bluemarble';
import { done, type Outcome } from '../../../src/base/errors.ts';
import type { Ask } from '../../../src/services/calls/route.ts';
import { groupCalls } from '../../../src/services/calls/group-calls.ts';
import { CatchUps } from '../../../src/services/gateway/catch-ups.ts';
import type { Watch } from '../../../src/services/gateway/live-query.ts';
import type { Watcher } from '../../../src/services/gateway/live-requests.ts';
import { encodeQuery } from '../../../src/wire/calls/command.ts';
import { TinyWorld } from '../../support/tiny-world.ts';

const bell = feature('linearizable', { rung: event({ to: t.player }) })
  .commands({ ring: ({ send, player }) => send('rung', { to: player }) })
  .queries({ count: () => 0 });
const ear = feature('linearizable', {}).on(bell, 'rung', () => {});

test('a log without events holds up no watch', () => {
  const tiny = new TinyWorld(undefined, world({ bell, ear }, { stock: [] }));
  const calls = groupCalls(tiny.topology, tiny.features);
  const unknown = encodeQuery({ player: 0, call: 'events.unknown', args: new Uint8Array(0) });
  const watcher = { player: 1 } as Watcher;
  const watch = { as: 1, watcher, asked: { call: calls.get('bell.count'), source: {} } } as Watch;
  let answer: Outcome<unknown> | undefined;
  new CatchUps({
    clock: tiny.clock,
    route: { ask: (ask: Ask) => ask.answer({ kind: 'answered', reply: tiny.group('economy').read(unknown) }) },
    calls: { find: (name) => calls.get(name) },
    live: { watchOf: () => watch, refresh: (_watch, ended) => (ended(true), () => {}) },
    topology: () => tiny.topology,
    regionFor: () => undefined,
  }).asked(watcher, { watches: [1], after: [{ call: 'bell.ring', region: null }] }, (outcome) => (answer = outcome));
  assert.deepEqual(answer, done([]));
});
