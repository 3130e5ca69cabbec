// Plays `ledger-world.ts` with the shipped client, and keeps each answer outside the world.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'bluemarble/client';
import { Random } from '../../src/base/random.ts';
import { pick } from '../../src/sim/plan/pick.ts';
import type world from './ledger-world.ts';
import { waitUntil } from './wait-until.ts';

const FIRST_GOLD = 1_000;
const THINK_MS = 700;
const LOST_MS_MAX = 10_000;

interface Deed {
  readonly deed: number;
  readonly kind: 'earn' | 'give' | 'travel';
  /** The player was in `realm`, and travelled to `goal`. */
  readonly realm: string | undefined;
  readonly goal: string | undefined;
  readonly askedMs: number;
  readonly answeredMs: number;
  readonly outcome: string;
}

export interface Account {
  readonly player: number;
  readonly deeds: readonly Deed[];
  readonly gold: number;
  readonly lines: readonly { readonly deed: number; readonly gold: number }[];
}

export interface Fire {
  readonly realm: string;
  readonly atMs: number;
}

/** Each realm gets a player who stays, and one who travels. The returned function ends the play. */
export async function playLedger(urls: readonly string[], realms: readonly string[], signal?: AbortSignal) {
  const random = new Random('ledger');
  const enter = (name: string, realm: string) =>
    connect<typeof world>(urls).enter({ name, password: 'long enough' }, { realm });
  const all = await Promise.all(
    realms.flatMap((realm) => ['stays', 'travels'].map((who) => enter(`${realm}-${who}`, realm))),
  );
  let isOver = false;
  signal?.addEventListener('abort', () => {
    isOver = true;
    for (const { session } of all) session.close();
  });
  const accounts = all.map(async (me, place): Promise<Account> => {
    const [{ session, bank }, deeds] = [me, [] as Deed[]];
    const others = all.filter((other) => other !== me).map((other) => other.session.player);
    await me.position.enter();
    for (let deed = session.player * 100_000; !isOver; deed++, await sleep(THINK_MS)) {
      const [{ realm }, askedMs] = [session, Date.now()];
      const kind = place % 2 === 0 ? 'earn' : pick(random, ['earn', 'give', 'give', 'travel'] as const);
      const goal =
        kind === 'travel'
          ? pick(
              random,
              realms.filter((other) => other !== realm),
            )
          : undefined;
      const call = goal
        ? session.travel(goal)
        : kind === 'earn'
          ? bank.earn({ deed })
          : bank.give({ deed, to: pick(random, others) });
      deeds.push({ deed, kind, realm, goal, askedMs, outcome: (await call).kind, answeredMs: Date.now() });
    }
    return { player: session.player, deeds, gold: 0, lines: [] };
  });
  return async (): Promise<readonly Account[]> => {
    isOver = true;
    const read = async (account: Account, place: number) => {
      const { bank, session } = all[place] ?? assert.fail();
      const books = await waitUntil(`${account.player} reads the books`, () =>
        bank.books().then((each) => each.kind === 'done' && each.value),
      );
      session.close();
      return { ...account, ...books };
    };
    return Promise.all((await Promise.all(accounts)).map(read));
  };
}

/** Only a lost realm's last seconds may be missing. All other goods are there once, or staff have their players held. */
export function assertAgrees(accounts: readonly Account[], fires: readonly Fire[], held: readonly number[]): void {
  // A hold excuses no lost call.
  for (const account of accounts) {
    const done = account.deeds.filter(({ kind, outcome }) => kind !== 'travel' && outcome === 'done');
    const lost = done.filter((deed) => timesOf(account, deed) === 0);
    assert.deepEqual(
      lost.filter((deed) => !fires.some((fire) => mayBeLost(account, deed, fire))),
      [],
    );
  }
  for (const account of accounts.filter(({ player }) => !held.includes(player))) {
    const { player, deeds, gold, lines } = account;
    assert.equal(
      gold,
      lines.reduce((sum, line) => sum + line.gold, FIRST_GOLD),
      `the gold of ${player}`,
    );
    for (const deed of deeds.filter(({ kind }) => kind !== 'travel')) {
      const isDoubtful = deed.outcome === 'uncertain' || fires.some((fire) => mayBeLost(account, deed, fire));
      const allowed = isDoubtful ? [0, 1] : [Number(deed.outcome === 'done')];
      assert.ok(allowed.includes(timesOf(account, deed)), `${timesOf(account, deed)} times: ${JSON.stringify(deed)}`);
    }
  }
  const lines = accounts.flatMap((account) => account.lines.map((line) => ({ ...line, player: account.player })));
  for (const [deed, sides] of Map.groupBy(
    lines.filter(({ gold }) => gold !== 5),
    (line) => line.deed,
  )) {
    const players = [Math.floor(deed / 100_000), ...sides.map(({ player }) => player)];
    const isWhole = sides.length === 2 && sides.reduce((sum, { gold }) => sum + gold, 0) === 0;
    assert.ok(
      isWhole || players.some((player) => held.includes(player)),
      `a gift is half done: ${JSON.stringify(sides)}`,
    );
  }
}

/** Returns the seconds of play that a fire has cost in its realm and elsewhere, and until its players were back. */
export function costOf(accounts: readonly Account[], fire: Fire) {
  const done = accounts.flatMap((account) =>
    account.deeds
      .filter(({ outcome, kind }) => outcome === 'done' && kind !== 'travel')
      .map((deed) => ({ account, ...deed })),
  );
  const lost = done.filter(
    (deed) => timesOf(deed.account, deed) === 0 && Math.abs(deed.askedMs - fire.atMs) < 2 * LOST_MS_MAX,
  );
  const oldest = (deeds: typeof lost) =>
    Math.max(0, ...deeds.map(({ answeredMs }) => Math.abs(fire.atMs - answeredMs))) / 1_000;
  const later = done.filter(({ askedMs }) => askedMs > fire.atMs);
  const backMs = Math.min(...later.filter(({ realm }) => realm === fire.realm).map(({ answeredMs }) => answeredMs));
  return {
    there: oldest(lost.filter(({ realm }) => realm === fire.realm)),
    elsewhere: oldest(lost.filter(({ realm }) => realm !== fire.realm)),
    back: (backMs - fire.atMs) / 1_000,
    doneMeanwhile: later.filter(({ answeredMs }) => answeredMs < backMs).length,
  };
}

function timesOf({ lines }: Account, { deed }: Deed): number {
  return lines.filter((line) => line.deed === deed).length;
}

function mayBeLost({ deeds }: Account, deed: Deed, { realm, atMs }: Fire): boolean {
  const isLate = ({ askedMs, answeredMs }: Deed) => askedMs <= atMs && answeredMs > atMs - LOST_MS_MAX;
  return isLate(deed) && deeds.some((each) => isLate(each) && [each.realm, each.goal].includes(realm));
}
