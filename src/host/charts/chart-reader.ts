// Makes a chart of a world, for a person whom a gateway has allowed to see it.
//
// The console's desk and `chart-command.ts` call it. It changes nothing in the world, and stores the counts of players
// on the way. A part that it can't read becomes a note, so the rest of the chart still shows.
import { fromBase64Url } from '../../base/base64url.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Clock } from '../../runtime/ports.ts';
import { dayOf } from '../../wire/accounts/attendance-calls.ts';
import type { SetPart } from '../../wire/player-sets.ts';
import type { Chart, ChartQuestion, PlayerNames, Sales } from '../../wire/staff/charts.ts';
import {
  type DailySums,
  EARNERS_DAYS_KEPT,
  type LogSums,
  NO_DAYS,
  type PlayerDay,
  type SumsSpan,
} from '../../wire/staff/daily-sums.ts';
import { INCIDENT_DAYS } from '../../wire/status/incidents.ts';
import { askSums, COUNT_MS_MAX, mergedPlayerDays } from '../archive/daily-sums.ts';
import { codeFolder } from '../core/kept-code.ts';
import { keepPlayerDays, keptPlayerDays } from '../core/kept-player-days.ts';
import { hasStockFeature } from '../core/stock-in-world.ts';
import { DEV_WORLD, type World } from '../core/world-folder.ts';
import { isOperatorsFolder } from '../machines/operators-folder.ts';
import { callWorld, type OperatorsCall } from '../staff/calls.ts';
import type { AnswerOf, CallName } from '../staff/operator-calls.ts';
import { earnersOf, economyOf, USUAL_DAYS } from './economy-chart.ts';
import { cohortsOf, type CountedDays, countPlayerDays } from './player-counts.ts';
import { troubledRulesOf, withoutLostReplays, withoutPlayers } from './troubled-rules.ts';
import { type Gathered, gatherIncidents, gatherSums } from './world-sums.ts';

/** `names.find` takes so many players. Further ones show by number. */
const NAMES_MAX = 100;
const NO_ANSWER = "The world doesn't answer";

export interface ChartSetting {
  readonly world: World;
  readonly clock: Clock;
  /** Whether the person may see players' numbers and names. */
  readonly showsPlayers: boolean;
  /** How long the sums may catch up. The default suits a page. */
  readonly countMs?: number;
}

type Asking = Omit<ChartSetting, 'showsPlayers'>;
/** `storedDay` is the latest day that is stored. */
type KeptDays = CountedDays & { readonly storedDay?: number | undefined };
type Span = Pick<Chart, 'fromDay' | 'toDay'>;

/** Throws `StartError` if no machine can read the sums. */
export function readChart(question: ChartQuestion, setting: ChartSetting): Promise<Chart> {
  const toDay = dayOf(setting.clock.wallMs());
  const span = { fromDay: toDay - question.days + 1, toDay };
  switch (question.chart) {
    case 'economy':
      return readEconomy(span, question.earnersDay ?? toDay, setting);
    case 'players':
      return readPlayers(span, setting);
    case 'revenue':
      return readRevenue(span, setting);
    case 'calls':
      return readCalls({ fromDay: Math.max(span.fromDay, toDay - INCIDENT_DAYS + 1), toDay }, question.rule, setting);
  }
}

async function readEconomy(span: Span, day: number, setting: ChartSetting): Promise<Chart> {
  const { world, showsPlayers } = setting;
  const wanted = { ...span, fromDay: span.fromDay - USUAL_DAYS, earnersDay: showsPlayers ? day : undefined };
  const sums = await sumsOf(world, wanted, setting.countMs);
  const logs = logsWith('holdings', sums.value, world);
  const [isCounting, hasGaps] = [logs.some(({ isBehind }) => isBehind), logs.some(({ gaps }) => gaps.length > 0)];
  // The audit counts every player, so only a chart that needs it asks.
  const ledger = hasGaps && !isCounting ? await ask({ call: 'holdings.audit', args: null }, setting) : undefined;
  const hasTreasuries = hasStockFeature(world, 'guilds') || !Object.hasOwn(world.own?.versions ?? {}, 'guilds');
  const { days, rules } = economyOf(logs, { ...span, hasTreasuries, ledgerGold: ledger?.goldMinted });
  const players = earnersOf(logs);
  const notes = [...sums.notes, ...countingNotes(logs)];
  if (days.some(({ hasGap }) => hasGap)) notes.push('The audit log lacks entries of the days that are marked as gaps.');
  if (hasGaps && !isCounting && ledger === undefined) notes.push(`${NO_ANSWER}, so the supply after a gap is unknown.`);
  if (showsPlayers && logs.some((log) => log.days.some(({ sent }) => sent > 0)))
    notes.push('Your shards use the older protocol. So earnings include gold that came from another shard.');
  if (showsPlayers && day <= span.toDay - EARNERS_DAYS_KEPT)
    notes.push(`Earners are kept for ${EARNERS_DAYS_KEPT} days.`);
  const [earners, names] = [showsPlayers ? { day, players } : undefined, await namesOf(players, setting)];
  const isWhole = !isCounting && sums.notes.length === 0;
  // A shard's gold may be a large part of the supply, so no figure is better than the rest.
  const lacksShard = !isWhole && holdersOf('holdings', world).some((name) => !logs.some(({ log }) => log === name));
  const shown = lacksShard ? days.map((each) => ({ ...each, supply: null })) : days;
  return { chart: 'economy', ...span, notes, isCounting, isWhole, days: shown, rules, earners, names };
}

async function readPlayers(span: Span, setting: ChartSetting): Promise<Chart> {
  const { value, notes } = await countAndKeepPlayers(setting);
  const missing = value.isWhole ? [] : [`${NO_ANSWER}, so the latest days are missing.`];
  const days = cohortsOf(value.days, span.fromDay, span.toDay);
  return { chart: 'players', ...span, notes: [...notes, ...missing], isCounting: false, isWhole: value.isWhole, days };
}

/** Call it at least once in 30 days, or the days between are lost. Throws like `readChart`. */
export async function countAndKeepPlayers(setting: Asking): Promise<Gathered<KeptDays>> {
  const { world, clock } = setting;
  const { value: sums, notes } = await sumsOf(world, NO_DAYS, 0);
  const known = mergedPlayerDays([sums, { playerDays: keptPlayerDays(codeFolder(world.folder)) }]);
  const counted = await countPlayerDays(known, clock.wallMs(), (day) => attendedOn(day, setting));
  // The known days may be another machine's, and this machine may outlive it.
  const playerDays = [...known, ...counted.finished];
  const isNew = playerDays.length > sums.playerDays.length;
  const why = isOperatorsFolder(world.folder) ? undefined : await storeDays(world, playerDays, isNew);
  if (why === undefined) return { value: { ...counted, storedDay: playerDays.at(-1)?.day }, notes };
  return { value: counted, notes: [...notes, `The counts of players can't be stored: ${why}.`] };
}

/** Stores the days for backups, and beside the sums if those lack some. Returns why it can't. */
async function storeDays(
  { folder }: World,
  playerDays: readonly PlayerDay[],
  isNew: boolean,
): Promise<string | undefined> {
  const kept = isNew ? await askSums(folder, { span: NO_DAYS, playerDays, countMs: 0 }) : undefined;
  try {
    keepPlayerDays(codeFolder(folder), playerDays);
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return cause.message.replace(/\.$/, '');
  }
  return kept === undefined || kept.kind === 'done' ? undefined : kept.why;
}

async function readRevenue(span: Span, { world, countMs }: ChartSetting): Promise<Chart> {
  const head = { chart: 'revenue', ...span } as const;
  const sums = await sumsOf(world, { ...span, hasPayments: true }, countMs);
  const { logs } = sums.value;
  const isDev = world.topology.world === DEV_WORLD;
  const payments = logs.flatMap((log) => log.payments);
  const sales = salesOf(payments.filter(({ isSandbox }) => isDev || !isSandbox));
  const left = payments.reduce((sum, { isSandbox, orders }) => sum + (isSandbox ? orders : 0), 0);
  const notes = [...sums.notes, ...countingNotes(logs)];
  if (left > 0) notes.push(isDev ? 'These orders are pretend ones.' : `Sandbox orders are left out: ${left}.`);
  if (payments.length === 0 && holdersOf('purchases', world).length === 0)
    notes.push("This world sells nothing for real money. To begin, add `purchases` from 'bluemarble/stock'.");
  if (logsWith('purchases', { logs }, world).some(({ gaps }) => gaps.some(({ toDay }) => toDay >= span.fromDay)))
    notes.push('The audit log lacks entries of these days, so orders may be missing.');
  const isCounting = logs.some(({ isBehind }) => isBehind);
  return { ...head, notes, isCounting, isWhole: !isCounting && sums.notes.length === 0, sales };
}

function holdersOf(feature: string, { topology }: World): readonly string[] {
  return topology.groups.filter(({ features }) => features.includes(feature)).map(({ name }) => name);
}

/** Merges the rows of payments and refunds. */
function salesOf(rows: readonly Sales[]): readonly Sales[] {
  const alike = Map.groupBy(rows, ({ day, currency, store, product }) =>
    JSON.stringify([day, currency, store, product]),
  );
  return Array.from(alike.values(), (each): Sales => {
    const total = (column: 'orders' | 'paid' | 'refunds' | 'refunded'): number =>
      each.reduce((sum, row) => sum + row[column], 0);
    const { day = 0, currency = '', store = '', product = '' } = each[0] ?? {};
    const sums = {
      orders: total('orders'),
      paid: total('paid'),
      refunds: total('refunds'),
      refunded: total('refunded'),
    };
    return { day, currency, store, product, ...sums };
  }).toSorted((one, other) => one.day - other.day);
}

/** Each player in a chart is a recorded look, so only one rule lists its players. */
async function readCalls(span: Span, asked: string | null, setting: ChartSetting): Promise<Chart> {
  const { value, notes } = await gatherIncidents(setting.world);
  const all = troubledRulesOf(withoutLostReplays(value, setting.world.topology.rewind), span.fromDay).map((each) =>
    each.rule === asked ? each : { ...each, latest: [] },
  );
  const rules = setting.showsPlayers ? all : all.map(withoutPlayers);
  const incidents = rules.flatMap(({ latest }) => latest);
  const names = await namesOf(incidents, setting);
  return { chart: 'calls', ...span, notes, isCounting: false, isWhole: notes.length === 0, rules, names };
}

async function sumsOf(world: World, span: SumsSpan, countMs = COUNT_MS_MAX): Promise<Gathered<DailySums>> {
  const { value, notes } = await gatherSums(world, { span, countMs });
  if (value.kind === 'done') return { value: value.value, notes };
  throw new StartError(`The charts can't be read from the archive: ${value.why}.`);
}

/** A gap in a log without the feature hides nothing. A log that has left the world still has its days. */
function logsWith(feature: string, { logs }: Pick<DailySums, 'logs'>, world: World): readonly LogSums[] {
  const holders = holdersOf(feature, world);
  const hasGold = ({ days, before }: LogSums): boolean => feature === 'holdings' && days.length + before.length > 0;
  return logs.filter((each) => holders.includes(each.log) || hasGold(each));
}

function countingNotes(logs: readonly LogSums[]): readonly string[] {
  const behind = logs.filter(({ isBehind }) => isBehind);
  if (behind.length === 0) return [];
  const atMs = Math.min(...behind.map((log) => log.atMs));
  const upTo =
    atMs === 0 ? '' : ` They reach up to ${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC.`;
  return [`The figures are incomplete, because the sums are still catching up.${upTo}`];
}

async function attendedOn(day: number, setting: Asking): Promise<SetPart[] | undefined> {
  const parts: SetPart[] = [];
  for (let more = true; more;) {
    const page = await ask({ call: 'attendance.on', args: { day, from: (parts.at(-1)?.part ?? -1) + 1 } }, setting);
    if (page === undefined) return undefined;
    parts.push(...page.parts.map(({ part, players }) => ({ part, players: fromBase64Url(players) })));
    ({ more } = page);
  }
  return parts;
}

async function namesOf(rows: readonly { readonly player: number }[], setting: ChartSetting): Promise<PlayerNames> {
  const players = [...new Set(rows.map(({ player }) => player))].filter((player) => player > 0).slice(0, NAMES_MAX);
  if (players.length === 0 || !setting.showsPlayers) return {};
  const [accounts = [], named = []] = await Promise.all([
    ask({ call: 'accounts.find', args: { text: '', players } }, setting),
    hasStockFeature(setting.world, 'names') ? ask({ call: 'names.find', args: { name: null, players } }, setting) : [],
  ]);
  // As on the console's other pages, a player without a name goes by their log-in.
  const logIns = accounts.flatMap(({ player, logIn }) => (logIn ? [[player, logIn] as const] : []));
  return Object.fromEntries([...logIns, ...named.map(({ player, name }) => [player, name] as const)]);
}

/** Asks as the operator, and gives up after one round. No chart waits for an election. */
async function ask<Name extends CallName>(
  call: OperatorsCall<Name>,
  { world, clock }: Asking,
): Promise<AnswerOf<Name> | undefined> {
  const answer = await callWorld(world, call, clock, async () => true);
  return answer.kind === 'done' ? answer.value : undefined;
}
