// A convergent command that has stopped one copy of the store doesn't stop the next.
import assert from 'node:assert/strict';
import test from 'node:test';
import { startQueryLimit } from '../../src/adapters/node/processes/query-limit.ts';
import { useQueryRunner } from '../../src/base/query-runner.ts';
import { feature, t, table, takes, world } from '../../src/index.ts';
import { limitUntilAnswered } from '../../src/services/calls/limit-until-answered.ts';
import { decodeReply, encodeCommand } from '../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { POISON } from '../support/hanging-world.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import { storeFeatures } from '../../src/services/topology/store-plan.ts';

const notes = feature('convergent', { seen: table({ player: t.player.key, count: t.counter }) }).commands({
  note: takes({ word: t.text(80) }, ({ seen, player }, { word }) => {
    if (/^(a+)+$/.test(word)) seen.add(player, { count: 1 });
    return seen.get(player)?.count ?? 0;
  }),
});

test('a marked command that hangs is refused, and a sound one counts once', (context) => {
  const mark = startQueryLimit(new VirtualClock());
  context.after(() => useQueryRunner(undefined));
  const features = storeFeatures([...world({ notes })] as readonly unknown[] as readonly Feature[]);
  const shape = features.find(({ name }) => name === 'notes')?.commands['note'] ?? assert.fail();
  const here = { number: 1_001, name: 'store', otherRegions: [], homeOf: () => undefined };
  const states = new ConvergentStates({ features, here, failed() {} });
  states.did({ kind: 'life', replica: 7 });
  let index = 0;
  const note = (player: number, word: string): unknown => {
    const head = { session: ++index, sessionExpiresAtMs: 9_000, number: 1, answeredBelow: 1, player };
    const command = encodeCommand({ ...head, call: 'notes.note', args: encodeWith(shape.args, { word }) });
    limitUntilAnswered(mark, command, () => {}, 'command');
    const reply = decodeReply(states.decide(command, { index, timeMs: 1_000 }).reply);
    return reply.kind === 'done' ? decodeWith(shape.value, reply.value) : reply.reason;
  };
  assert.deepEqual([note(1, 'a'), note(2, POISON), note(1, 'a')], [1, 'faulty-call', 2]);
});
