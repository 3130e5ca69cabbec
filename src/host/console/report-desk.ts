// What players have reported, and what banned players have appealed against, for the console.
//
// The page closes cases and decides appeals by the question `call`.
import type { Clock } from '../../runtime/ports.ts';
import { t } from '../../wire/columns.ts';
import type { AnswerTo } from '../../wire/console/questions.ts';
import type { ListedPlayer } from '../../wire/staff/support-questions.ts';
import { callWorld } from '../staff/calls.ts';
import type { AnswerOf, ArgsOf, CallName } from '../staff/operator-calls.ts';
import { chatAround, isMeantBy, namesOf } from '../staff/cases.ts';
import { hasStockFeature } from '../core/stock-in-world.ts';
import type { World } from '../core/world-folder.ts';
import { allowLook, type Desk, desk } from './desk.ts';

/** A role that may not read cases gets a refusal, and no empty list. */
const READ_CASES = { right: 'cases.list' };

export const reportDesks: readonly Desk[] = [
  desk(
    'reports',
    {},
    async (_, visit) => (await allowLook(visit, READ_CASES)) ?? reportsShown(visit.world, visit.clock),
  ),
  desk(
    'case',
    { case: t.int(1) },
    async (asked, visit) => (await allowLook(visit, READ_CASES)) ?? caseShown(asked.case, visit.world, visit.clock),
  ),
];

async function reportsShown(world: World, clock: Clock): Promise<AnswerTo<'reports'>> {
  const hasReports = hasStockFeature(world, 'reports');
  const [listed, appealed] = await Promise.all([
    hasStockFeature(world, 'cases') ? valueOf(world, 'cases.list', {}, clock) : { open: 0, cases: [] },
    valueOf(world, 'moderation.appeals', { player: null }, clock),
  ]);
  if (listed === undefined || appealed === undefined)
    return { kind: 'reports', open: 0, cases: [], appeals: [], hasReports, isAway: true };
  const { open, cases } = listed;
  const { appeals } = appealed;
  const named = await naming(
    world,
    [...cases, ...appeals].map(({ player }) => player),
    clock,
  );
  return {
    kind: 'reports',
    hasReports,
    open,
    cases: cases.map((each) => ({ ...each, ...named(each.player) })),
    appeals: appeals.map((each) => ({ ...each, ...named(each.player) })),
  };
}

async function caseShown(number: number, world: World, clock: Clock): Promise<AnswerTo<'case'>> {
  const found = await valueOf(world, 'cases.get', { case: number }, clock);
  if (found === undefined) return { kind: 'case', reports: [], earlier: [] };
  const chat = await chatAround(world, found.case, clock);
  const named = await naming(
    world,
    [...found.reports.map(({ by }) => by), ...(chat ?? []).map(({ player }) => player)],
    clock,
  );
  return {
    kind: 'case',
    reports: found.reports.map(({ by, why, text }) => `${named(by).name}, ${why}${text === '' ? '' : `: ${text}`}`),
    earlier: found.earlier.map(
      ({ why, message, note, isOpen }) =>
        `${why}${message === '' ? '' : `: "${message}"`}${isOpen ? '' : `, closed: ${note}`}`,
    ),
    ...(chat === undefined
      ? {}
      : { chat: chat.map((each) => ({ ...each, ...named(each.player), isMeant: isMeantBy(found.case, each) })) }),
  };
}

async function valueOf<Name extends CallName>(
  world: World,
  call: Name,
  args: ArgsOf<Name>,
  clock: Clock,
): Promise<AnswerOf<Name> | undefined> {
  const outcome = await callWorld(world, { call, args }, clock);
  return outcome.kind === 'done' ? outcome.value : undefined;
}

async function naming(
  world: World,
  players: readonly number[],
  clock: Clock,
): Promise<(player: number) => ListedPlayer> {
  const names = await namesOf(world, players, { clock });
  return (player) => ({ player, name: names.get(player) ?? `player ${player}` });
}
