// A world file of a festival that is in all regions at once: each sells its own tickets, also while it is cut off.
import { done, rejected } from '../../../src/base/errors.ts';
import {
  BoundedCounter,
  EWFlag,
  GCounter,
  gmapOf,
  MaxRegister,
  MinRegister,
  structOf,
} from '../../../src/protocols/crdt/index.ts';
import { boolean, integer, nothing, object } from '../../../src/wire/schema.ts';
import { convergentFeature, update } from '../../../src/world/convergent/feature.ts';
import { query } from '../../../src/world/core/feature.ts';

const festivalType = structOf({
  isOpen: EWFlag,
  /** A region that opens brings tickets of its own, and sells no others: so none is sold twice. */
  tickets: BoundedCounter,
  /** By player. */
  cheers: gmapOf(GCounter),
  longestThrow: MaxRegister,
  fastestRun: MinRegister,
});
type Festival = ReturnType<typeof festivalType.at>;

const count = integer(0, 1_000_000);
const best = object({ throwCm: count, runMs: count });

export const festival = convergentFeature({
  name: 'festival',
  promise: 'convergent',
  version: 1,
  type: festivalType,
  commands: {
    open: update(
      'player',
      { args: object({ tickets: count }), value: nothing, refusals: [] },
      (all: Festival, args, { replica }) => {
        all.at('isOpen').enable(replica);
        all.at('tickets').add(replica, args.tickets);
        return done(null);
      },
    ),
    close: update('player', { args: nothing, value: nothing, refusals: [] }, (all: Festival, _none, { replica }) => {
      all.at('isOpen').disable(replica);
      return done(null);
    }),
    enter: update(
      'player',
      { args: nothing, value: nothing, refusals: ['closed', 'sold-out-here'] },
      (all: Festival, _none, { replica }) => {
        if (!all.at('isOpen').isOn) return rejected('closed');
        return all.at('tickets').take(replica).kind === 'done' ? done(null) : rejected('sold-out-here');
      },
    ),
    cheer: update(
      'player',
      { args: object({ player: integer(1, 1_000_000) }), value: nothing, refusals: [] },
      (all: Festival, args, { replica }) => {
        all.at('cheers').at(args.player).add(replica, 1);
        return done(null);
      },
    ),
    compete: update(
      'player',
      { args: best, value: nothing, refusals: [] },
      (all: Festival, { throwCm, runMs }, { replica }) => {
        all.at('longestThrow').set(replica, throwCm);
        all.at('fastestRun').set(replica, runMs);
        return done(null);
      },
    ),
  },
  queries: {
    board: query(
      'player',
      { args: nothing, value: object({ isOpen: boolean(), tickets: count, cheers: count, best }), refusals: [] },
      (all: Festival, _none, { player }) =>
        done({
          isOpen: all.at('isOpen').isOn,
          tickets: all.at('tickets').value,
          cheers: all.at('cheers').at(player).value,
          best: { throwCm: all.at('longestThrow').value ?? 0, runMs: all.at('fastestRun').value ?? 0 },
        }),
    ),
  },
});

export default [festival];
