// Answers the console's questions about one player: who they are, and which rows speak of them.
//
// Gateways record each look and each correction with its reason, as for the command line.
import { t } from '../../wire/columns.ts';
import type { AnswerTo } from '../../wire/console/questions.ts';
import { FIND_PERSONAL, type PersonalPlace } from '../../wire/personal.ts';
import type { ShownRow } from '../../wire/staff/support-questions.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { callWorld } from '../staff/calls.ts';
import { findPlayers } from '../staff/find-player.ts';
import type { ArgsOf } from '../staff/operator-calls.ts';
import { nameInRegion } from '../staff/same-rows.ts';
import { lookAt } from '../staff/who.ts';
import { allowLook, type Desk, desk, lookReason, type Visit } from './desk.ts';

/** For each log. A page of a table without an index of players covers 5,000 rows, so this covers a million. */
const PAGES_MAX = 250;
const ROWS_MAX = 1_000;
/** The longest address has 254 characters. */
const SEARCH_MAX = 256;

const player = desk('player', { text: t.text(SEARCH_MAX), why: lookReason }, async ({ text, why }, visit) => {
  const { world, clock } = visit;
  const found = await findPlayers(world, text, clock);
  if (found === undefined)
    return (await allowLook(visit, { right: 'accounts.find' })) ?? { kind: 'player', isAway: true };
  const [first, ...others] = found;
  if (first === undefined) return { kind: 'player' };
  if (others.length > 0) return { kind: 'player', others: found };
  return { kind: 'player', shown: await lookAt(world, first, why, clock) };
});

export const supportDesks: readonly Desk[] = [
  player,
  desk('rows-about', { player: t.player, why: lookReason }, rowsAbout),
];

/** Of all logs. */
async function rowsAbout(
  { player: about, why }: { readonly player: number; readonly why: string },
  visit: Visit,
): Promise<AnswerTo<'rows-about'>> {
  const { world, own, clock } = visit;
  const barred = await allowLook(visit, { right: FIND_PERSONAL });
  if (barred !== undefined) return barred;
  const { groups, regions } = world.topology;
  const features = studioFeatures(own).map(({ name }) => name);
  const found = await Promise.all(
    [...groups, ...regions].map(async ({ name: log }) => {
      const rows: ShownRow[] = [];
      let from: PersonalPlace | null = null;
      for (let pages = 0; pages < PAGES_MAX && rows.length < ROWS_MAX; pages++) {
        const args: ArgsOf<typeof FIND_PERSONAL> = { player: about, from };
        const outcome = await callWorld(world, { call: FIND_PERSONAL, args, region: log, why }, clock);
        if (outcome.kind !== 'done') return { rows, isWhole: false };
        const page = outcome.value;
        rows.push(
          ...page.rows.map(({ of, key, row, ranks }) => ({
            log,
            of,
            key,
            row,
            ...(ranks && { ranks }),
            isCorrectable: features.includes(of.split('.', 1)[0] ?? ''),
          })),
        );
        from = page.next;
        if (from === null) return { rows, isWhole: true };
      }
      return { rows, isWhole: false };
    }),
  );
  // A feature may say the same of a row as its table does.
  const nameOf = (row: ShownRow): string =>
    nameInRegion(world.topology, row.log, row) ?? JSON.stringify([row.log, row.of, row.key]);
  const rows = new Map(found.flatMap((each) => each.rows.map((row) => [nameOf(row), row] as const)));
  return { kind: 'rows-about', rows: [...rows.values()], isWhole: found.every(({ isWhole }) => isWhole) };
}
