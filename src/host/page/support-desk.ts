// Answers what the page asks for people who support players: who somebody is, what staff may do to them, and what came of it.
//
// `open-page.ts` hands in questions of whoever has the operator's key. Each call is recorded with its reason, as from the command line.
import type { Clock } from '../../runtime/ports.ts';
import { groupCalls } from '../../services/calls/group-calls.ts';
import { withRight } from '../../services/outside/permissions.ts';
import { FIND_PERSONAL, type PersonalPlace } from '../../wire/personal.ts';
import type { Preview } from '../../wire/calls/preview.ts';
import { placesFor } from '../../wire/calls/parcel-arguments.ts';
import { type Form, formOf } from '../../wire/schema.ts';
import type { ShownRow, ShownStaffCall, SupportAnswer, SupportQuestion } from '../../wire/staff/support-questions.ts';
import { worldFeatures } from '../../presets/registry.ts';
import type { Feature } from '../../world/core/feature.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { callByName, callWorld, changesIn } from '../staff/calls.ts';
import type { ArgsOf } from '../staff/operator-calls.ts';
import { nameInRegion } from '../staff/same-rows.ts';
import { findPlayers } from '../staff/find-player.ts';
import { lookAt } from '../staff/who.ts';
import { hasStockFeature } from '../core/stock-in-world.ts';
import type { World } from '../core/world-folder.ts';
import { historyShown } from './history-desk.ts';
import { caseShown, reportsShown } from './report-desk.ts';
import { correctionOf } from '../staff/rows/row-commands.ts';
import type { Correctable } from '../../world/rows/corrections.ts';
import { sanctionPreview } from './sanction-preview.ts';

/** For each log. A page of a table without an index of players covers 5,000 rows, so this covers a million. */
const PAGES_MAX = 250;
const ROWS_MAX = 1_000;
const LOOKED = 'looked up on the page';

export interface SupportDesk {
  /** As it is now. */
  world(): World;
  /** The studio's own features. */
  own(): readonly Feature[];
  readonly clock: Clock;
}

/** `undefined` for a question that is about something else. Never rejects. */
export function answerSupport(question: unknown, desk: SupportDesk): Promise<SupportAnswer> | undefined {
  if (typeof question !== 'object' || question === null || !('kind' in question)) return undefined;
  const asked = question as SupportQuestion;
  if (asked.kind === 'player') return findPlayer(String(asked.text), desk);
  if (asked.kind === 'reports') return reportsShown(desk.world(), desk.clock);
  if (asked.kind === 'case') return caseShown(Number(asked.case), desk.world(), desk.clock);
  if (asked.kind === 'staff-calls') return Promise.resolve({ kind: 'staff-calls', calls: staffCalls(desk) });
  if (asked.kind === 'editable-columns') return Promise.resolve(editableColumns(desk));
  if (asked.kind === 'rows-about') return rowsAbout(Number(asked.player), desk);
  if (asked.kind === 'history')
    return historyShown(
      { kind: asked.of === 'item' ? 'item' : 'player', id: Number(asked.id) },
      desk.world(),
      desk.clock,
    );
  if (asked.kind === 'correct-row') return correctRow(asked, desk);
  return asked.kind === 'staff-call' ? makeCall(asked, desk) : undefined;
}

async function findPlayer(text: string, { world, clock }: SupportDesk): Promise<SupportAnswer> {
  const found = await findPlayers(world(), text, clock);
  if (found === undefined) return { kind: 'player', isAway: true };
  const [player, ...others] = found;
  if (player === undefined) return { kind: 'player' };
  if (others.length > 0) return { kind: 'player', others: found };
  return { kind: 'player', shown: await lookAt(world(), player, LOOKED, clock) };
}

/** Of all logs. */
async function rowsAbout(player: number, { world, own, clock }: SupportDesk): Promise<SupportAnswer> {
  const { groups, regions } = world().topology;
  const names = studioFeatures(own()).map(({ name }) => name);
  const found = await Promise.all(
    [...groups, ...regions].map(async ({ name: log }) => {
      const rows: ShownRow[] = [];
      let from: PersonalPlace | null = null;
      for (let pages = 0; pages < PAGES_MAX && rows.length < ROWS_MAX; pages++) {
        const args: ArgsOf<typeof FIND_PERSONAL> = { player, from };
        const outcome = await callWorld(world(), { call: FIND_PERSONAL, args, region: log, why: LOOKED }, clock);
        if (outcome.kind !== 'done') return { rows, isWhole: false };
        const page = outcome.value;
        rows.push(
          ...page.rows.map(({ of, key, row, ranks }) => ({
            log,
            of,
            key,
            row,
            ...(ranks && { ranks }),
            isCorrectable: names.includes(of.split('.', 1)[0] ?? ''),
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
    nameInRegion(world().topology, row.log, row) ?? JSON.stringify([row.log, row.of, row.key]);
  const rows = new Map(found.flatMap((each) => each.rows.map((row) => [nameOf(row), row] as const)));
  return { kind: 'rows-about', rows: [...rows.values()], isWhole: found.every(({ isWhole }) => isWhole) };
}

async function correctRow(
  { row, set, why, id }: Extract<SupportQuestion, { kind: 'correct-row' }>,
  { world, clock }: SupportDesk,
): Promise<SupportAnswer> {
  const asked = { ...correctionOf(String(row.of), row, set), why: String(why), id: String(id) };
  return { kind: 'staff-call', outcome: await callWorld(world(), asked, clock), changes: [] };
}

function editableColumns({ own }: SupportDesk): SupportAnswer {
  const tables = studioFeatures(own()).flatMap((feature: Feature & Partial<Correctable>) =>
    [...(feature.plans?.keys() ?? [])].flatMap((table) => {
      const columns = feature.editableColumns?.(table);
      return columns === undefined ? [] : [[`${feature.name}.${table}`, columns] as const];
    }),
  );
  return { kind: 'editable-columns', tables: Object.fromEntries(tables) };
}

/** Those that name a player, in the order of the features. */
function staffCalls({ world, own }: SupportDesk): readonly ShownStaffCall[] {
  const calls = [...groupCalls(world().topology, worldFeatures(own())).values()].map(withRight);
  // Only `reports` opens cases.
  const useful = calls.filter(({ name }) => name !== 'cases.close' || hasStockFeature(world(), 'reports'));
  return useful.flatMap(({ name, by, mode, args, isSurveyed, needsSecond = false }): readonly ShownStaffCall[] => {
    const form = formOf(args);
    if (by !== 'operator' || mode !== 'command' || form.kind !== 'object' || !Object.hasOwn(form.fields, 'player'))
      return [];
    return [{ name, needsSecond, args: saidForm(form, isSurveyed === true) }];
  });
}

/** Without who makes the call, which the gateway knows. People name a place, and the gateway finds its parcel. */
function saidForm(form: Extract<Form, { kind: 'object' }>, isSurveyed: boolean): Form {
  const { by: _by, ...fields } = form.fields;
  return { ...form, fields: isSurveyed ? { ...fields, ...placesFor(form) } : fields };
}

async function makeCall(
  { call, args, why, id }: Extract<SupportQuestion, { kind: 'staff-call' }>,
  { world, clock }: SupportDesk,
): Promise<SupportAnswer> {
  const isPreview = id === undefined;
  const request = { call: String(call), args: JSON.stringify(args), region: undefined, why: String(why), isPreview };
  const outcome = await callByName(world(), isPreview ? request : { ...request, id: String(id) }, clock);
  if (!isPreview || outcome.kind !== 'done') return { kind: 'staff-call', outcome, changes: [] };
  const preview = outcome.value as Preview;
  const sanction = await sanctionPreview({ call: request.call, args }, preview, { world: world(), clock });
  return sanction ?? { kind: 'staff-call', outcome: preview.outcome, changes: changesIn(preview) };
}
