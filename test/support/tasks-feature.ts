// A convergent feature for tests that hears of a log's events, and has errands for one.
import { done } from '../../src/base/errors.ts';
import { mapOf, ORSet, type ORMap } from '../../src/protocols/crdt/index.ts';
import type { EventShape } from '../../src/wire/events/events.ts';
import { integer, list, nothing, object } from '../../src/wire/schema.ts';
import { type ConvergentFeature, convergentFeature, update, updateBy } from '../../src/world/convergent/feature.ts';
import { query } from '../../src/world/core/feature.ts';

type Tasks = ORMap<ORSet<number>>;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const step = object({ player: count, step: count });
export const stepGiven: EventShape<{ readonly player: number; readonly step: number }> = {
  name: 'tasks.given',
  args: step,
};
export const payTask = { name: 'holdings.pay', args: object({ player: count }) };

export const tasksFeature: ConvergentFeature = convergentFeature({
  name: 'tasks',
  promise: 'tunable',
  version: 1,
  type: mapOf(ORSet),
  commands: {
    finish: update('player', { args: nothing, value: nothing, refusals: [] }, (_: Tasks, _none, { player, errand }) => {
      errand(payTask, { player });
      return done(null);
    }),
  },
  queries: {
    given: query('player', { args: nothing, value: list(count, 100), refusals: [] }, (all: Tasks, _none, { player }) =>
      done(all.at(player).members()),
    ),
  },
  events: [updateBy(stepGiven, (all: Tasks, given, { replica }) => void all.at(given.player).add(replica, given.step))],
});
