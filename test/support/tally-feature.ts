// A convergent feature for tests: one counter, which can also be changed under the replica numbers of earlier starts.
import { done } from '../../src/base/errors.ts';
import { GCounter } from '../../src/protocols/crdt/index.ts';
import { integer, nothing, object } from '../../src/wire/schema.ts';
import { type ConvergentFeature, convergentFeature, update } from '../../src/world/convergent/feature.ts';
import { query } from '../../src/world/core/feature.ts';

const whole = integer(0, Number.MAX_SAFE_INTEGER);

export const tallyFeature: ConvergentFeature = convergentFeature({
  name: 'tally',
  promise: 'convergent',
  version: 1,
  type: GCounter,
  commands: {
    up: update('player', { args: nothing, value: nothing, refusals: [] }, (tally: GCounter, _none, { replica }) => {
      tally.add(replica);
      return done(null);
    }),
    upAs: update(
      'player',
      { args: object({ replica: whole }), value: nothing, refusals: [] },
      (tally: GCounter, args) => {
        tally.add(args.replica);
        return done(null);
      },
    ),
  },
  queries: {
    read: query(
      'player',
      { args: nothing, value: object({ sum: whole, replicas: whole }), refusals: [] },
      (tally: GCounter) => done({ sum: tally.value, replicas: tally.state.context.pagedRows.length }),
    ),
  },
});
