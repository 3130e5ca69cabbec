// Lets staff allow one account to buy in the stores' sandboxes, as Apple's App Review does in a real world.
//
// `store-answers.ts` asks here. The ledger can't bind single goods to a player, so testers get only untradeable kinds.
import { call, reject, t } from '../../authoring/index.ts';
import { type Amount, PRODUCT_NAME_MAX, type Shop } from './purchase-options.ts';
import { DAY_MS, type Desk } from './purchase-tables.ts';

/** A review with some rejections takes weeks. */
export const TESTER_MS_MAX: number = 30 * DAY_MS;
export const TESTERS_MAX = 50;
/** `allowSandbox` names this many of the products that a tester can't get. */
const REFUSED_MAX = 20;

/** Returns whether one of these players may buy these goods without money. */
export function mayTest(desk: Desk, players: readonly (number | null)[], goods: readonly Amount[]): boolean {
  const isTester = players.some((player) => player !== null && (desk.testers.get(player)?.endsAtMs ?? 0) > desk.now);
  return isTester && !hasTradeable(desk, goods);
}

export const testerQueries = {
  /** Lists the accounts that may buy in a sandbox. */
  testers: call(
    { returns: t.list(t.object({ player: t.player, endsAtMs: t.int }), TESTERS_MAX) },
    ({ testers }: { readonly testers: Pick<Desk['testers'], 'all'> }) => testers.all(),
  ),
};

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- callers take their types from the inferred one
export function testerCommands({ outlets }: Shop) {
  return {
    /** Delivers this account's purchases from a sandbox for a time. `refused` lists the products with tradeable goods. */
    allowSandbox: call(
      {
        takes: { player: t.player, forMs: t.int(1, TESTER_MS_MAX) },
        returns: { endsAtMs: t.int, refused: t.list(t.text(PRODUCT_NAME_MAX), REFUSED_MAX) },
        refuses: ['too-many-testers'],
        role: 'lead',
        needsSecond: true,
      },
      (desk: Desk, { player, forMs }) => {
        const { testers, now } = desk;
        if (testers.get(player) === undefined && testers.count >= TESTERS_MAX) return reject('too-many-testers');
        const listed = [...outlets.values()].flatMap(({ byProduct }) => [...byProduct.values()]);
        const refused = new Set(listed.filter(({ goods }) => hasTradeable(desk, goods)).map(({ product }) => product));
        const { endsAtMs } = testers.put({ player, endsAtMs: now + forMs });
        return { endsAtMs, refused: [...refused].slice(0, REFUSED_MAX) };
      },
    ),
    /** Ends an account's time in the sandboxes. It keeps its goods. */
    endSandbox: call(
      { takes: { player: t.player }, refuses: ['no-tester'], role: 'lead' },
      ({ testers }: Desk, { player }) =>
        testers.get(player) === undefined ? reject('no-tester') : void testers.delete(player),
    ),
  };
}

function hasTradeable({ till }: Desk, goods: readonly Amount[]): boolean {
  return goods.some(({ kind }) => till.isTradeable(kind));
}
