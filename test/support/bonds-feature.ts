// A convergent feature for tests: who is bound to whom, with a note, and how often each has waved.
import { done, rejected } from '../../src/base/errors.ts';
import { playerId } from '../../src/base/id.ts';
import { LWWRegister, mapOf, type ORMap } from '../../src/protocols/crdt/index.ts';
import {
  type ConvergentFeature,
  convergentFeature,
  type ConvergentPromise,
  update,
} from '../../src/world/convergent/feature.ts';
import { query } from '../../src/world/core/feature.ts';
import { integer, list, nothing, object, text } from '../../src/wire/schema.ts';

const player = integer(1, Number.MAX_SAFE_INTEGER);

type Bonds = ORMap<ORMap<LWWRegister, number>, number>;

export function bondsFeature(promise: ConvergentPromise = 'convergent'): ConvergentFeature {
  return convergentFeature({
    name: 'bonds',
    promise,
    version: 1,
    type: mapOf(mapOf(LWWRegister)),
    commands: {
      bind: update(
        'player',
        { args: object({ to: player, note: text(0, 40) }), value: nothing, refusals: ['oneself', 'later'] },
        (bonds: Bonds, { to, note }, { player: from, replica, nowMs, tell }) => {
          bonds.at(from).at(to).set(replica, note, nowMs);
          if (note === 'throw') throw new Error('as it was told');
          if (to === from) return rejected('oneself');
          tell(playerId(to), 'bound', { from });
          return done(null);
        },
      ),
      part: update(
        'player',
        { args: object({ to: player }), value: nothing, refusals: ['not-bound'] },
        (bonds: Bonds, { to }, { player: from, replica }) => {
          if (!bonds.at(from).has(to)) return rejected('not-bound');
          bonds.at(from).remove(replica, to);
          return done(null);
        },
      ),
    },
    queries: {
      of: query(
        'player',
        { args: object({ player }), value: list(object({ to: player, note: text(0, 40) }), 1_000), refusals: [] },
        (bonds: Bonds, { player: from }) =>
          done(
            bonds
              .at(from)
              .keys()
              .map((to) => ({ to, note: String(bonds.at(from).at(to).value) })),
          ),
      ),
    },
  });
}
