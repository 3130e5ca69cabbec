// A world file of a feature that mints and burns by rules of its own: quests pay, and swords are melted.
import { done, invariant, rejected } from '../../../src/base/errors.ts';
import { nothing } from '../../../src/wire/schema.ts';
import type { DrawDeed } from '../../../src/world/test-players/deed.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { type Holder, Ledger } from '../../../src/world/ledger/ledger.ts';

const REWARD = 100;
const SWORD = 'sword';

/** How a reward is paid. */
export type Pay = (ledger: Ledger, holder: Holder) => void;

const minted: Pay = (ledger, { gold }) => ledger.move(ledger.mint, gold, REWARD);

export function questsPaying(pay: Pay): Feature<Ledger> {
  return {
    name: 'quests',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: {
      finish: command(
        'player',
        { args: nothing, value: nothing, refusals: ['not-open', 'too-much-gold', 'too-many-items'] },
        (ledger: Ledger, _none, { player }) => {
          const holder = ledger.holder(player);
          if (holder === undefined) return rejected('not-open');
          const refusal = ledger.roomRefusal(holder, { gold: REWARD, items: 1 });
          if (refusal !== undefined) return rejected(refusal);
          pay(ledger, holder);
          ledger.mintItem(SWORD, holder);
          return done(null);
        },
      ),
      melt: command(
        'player',
        { args: nothing, value: nothing, refusals: ['no-sword'] },
        (ledger: Ledger, _none, { player }) => {
          const items = [...(ledger.holder(player)?.items ?? [])];
          const sword = items.find(({ kind, lockedIn }) => kind === SWORD && lockedIn === 0);
          if (sword === undefined) return rejected('no-sword');
          ledger.burn(sword.id);
          return done(null);
        },
      ),
    },
    queries: {},
    create: ledgerOf,
    advance() {},
    save() {},
    *load(_reader, needed) {
      return ledgerOf(needed);
    },
  };
}

function ledgerOf(needed: ReadonlyMap<string, unknown>): Ledger {
  const ledger = needed.get('holdings');
  invariant(ledger instanceof Ledger, 'holdings are a ledger');
  return ledger;
}

const features: readonly Feature<Ledger>[] = [questsPaying(minted)];
export default features;

export const drawDeed: DrawDeed = (random) => ({
  call: random.pick(['quests.finish', 'quests.finish', 'quests.melt', 'holdings.mine']) ?? '',
  args: null,
});
