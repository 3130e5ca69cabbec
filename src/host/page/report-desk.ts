// What players have reported, and what banned players have appealed against, for the page.
//
// `support-desk.ts` hands the questions in. The page closes and decides by calls of staff, as it makes all others.
import type { Clock } from '../../runtime/ports.ts';
import type { ListedPlayer, SupportAnswer } from '../../wire/staff/support-questions.ts';
import { callWorld } from '../staff/calls.ts';
import type { AnswerOf, ArgsOf, CallName } from '../staff/operator-calls.ts';
import { chatAround, isMeantBy, namesOf } from '../staff/cases.ts';
import { hasStockFeature } from '../core/stock-in-world.ts';
import type { World } from '../core/world-folder.ts';

export async function reportsShown(world: World, clock: Clock): Promise<SupportAnswer> {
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

export async function caseShown(number: number, world: World, clock: Clock): Promise<SupportAnswer> {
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
