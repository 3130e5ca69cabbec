// Passes a guild's bags on to its last leader when the guild ends.
//
// `world()` adds one such feature for each feature with such a bag, in the same logs. It shares that feature's undo log.
// 1. It tells the guilds' log which guild has each bag here. That log answers when the guild has ended.
// 2. It compares rows at the end of each entry. So it also follows staff's corrections, and rows that change zones.
// 3. It tries again until the row no longer names the guild. So a full or absent heir loses nothing.
import { noteCall } from '../../base/rule-call.ts';
import { bagNumber, isBag } from '../../wire/economy/bags.ts';
import { bagClaimed, DISBANDED, GUILD_CLAIMS, type GuildEnd, guildEnded } from '../../wire/economy/guild-bags.ts';
import { integer, nullable, text } from '../../wire/schema.ts';
import { describedVersion } from '../../world/core/feature-versions.ts';
import { type EntryContext, type Feature, taker } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { TableZoning } from '../../world/partitions/table-zoning.ts';
import { createTable, ofTables } from '../../world/tables/of-tables.ts';
import { keyName, type RowOf } from '../../world/tables/plan.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { hasSpareRoom, NO_ROOM_MS } from '../../world/visits/spare-room.ts';
import { type Described, optionsOf } from '../core/described.ts';
import type { RuleOptions } from '../core/entry.ts';
import { waitingRunOf } from '../core/unpaid-waits.ts';
import { type FeatureState, tableNamed } from '../core/feature-state.ts';
import { claimKeepersIn } from '../mirrors/mirror-source.ts';
import { type GuildTable, guildTablesOf, passOn } from './guild-tables.ts';
import { waitAfter } from './heirs.ts';

const DUE_PER_ENTRY_MAX = 256;
/** The economy keeps this state while a rollback removes the option, and the guilds' log doesn't. So it repeats its claims. */
const ECONOMY_SWEEP_MS = 86_400_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const OWN = { told: [], isFrozen: false } as const;
/**
 * `row` has the JSON of the table's name and the row's key, and `bag` is the row's first bag. The guild is 0 once the row
 * has none. Until `heir` is known, `dueMs` says that the guilds' log must still hear of the claim.
 */
const columns = {
  bag: count,
  row: text(0, 2 ** 20),
  guild: count,
  heir: nullable(count),
  endedMs: count,
  dueMs: nullable(count),
};
type Claimed = RowOf<typeof columns>;

interface Rules {
  readonly name: string;
  readonly tables: readonly GuildTable[];
  /** Changes with a publish that concerns the claims. */
  readonly layout: number;
  readonly options: RuleOptions;
}

function create(owner: FeatureState) {
  const { undoLog } = owner;
  const claims = createTable(
    { ...OWN, name: '$guild-bags', columns, key: 'bag', by: ['row'], ordered: ['dueMs'] },
    undoLog,
  );
  /** Its only row names the layout for which all rows have been compared, and when to do that again. */
  const swept = createTable(
    { ...OWN, name: '$guild-layout', columns: { layout: count, againMs: nullable(count) }, key: 'layout' },
    undoLog,
  );
  return { owner, undoLog, claims, swept, tables: [claims, swept] as readonly unknown[] as readonly Table[] };
}
type State = ReturnType<typeof create>;

/** Returns no feature unless a table has a guild's bag. All owners share the last one, which keeps the claims. */
export function guildBagFeatures(o: Described): readonly Feature[] {
  const { name: owner, plan } = o;
  const tables = guildTablesOf(plan);
  if (tables.length === 0) return [];
  const nameFor = (feature: string): string => `$guild-bags-${describedVersion(feature).toString(36)}`;
  const name = nameFor(owner);
  const options = { ...optionsOf(o, `${owner} ${DISBANDED}`), findings: undefined, staysHere: true } as const;
  const rules = { name, tables, layout: describedVersion(JSON.stringify([name, tables])), options };
  // The owner takes the facts of the shared undo log.
  const { facts: _facts, noteAll: _all, ...stored } = ofTables((needed) => create(needed.get(owner) as FeatureState));
  const feature = vouched<Feature<State>>({
    ...stored,
    name,
    ...(plan.formerly === undefined ? {} : { formerly: nameFor(plan.formerly) }),
    promise: plan.guarantee,
    version: 1,
    needs: [owner],
    ...(plan.guarantee === 'regional' ? { isCache: true, zoning: new TableZoning([]) } : {}),
    commands: {},
    queries: {},
    events: [taker(guildEnded(name), (state: State, end, { nowMs }) => takeEnd(state, end, nowMs))],
    tables: (state) => state.tables,
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(state, nowMs, _tell, _here, context) {
      if (context === undefined) return;
      if (sweepMs(state, rules) <= nowMs)
        sweep(state, rules, plan.guarantee === 'regional' ? null : nowMs + ECONOMY_SWEEP_MS);
      for (const claim of state.claims.inOrder('dueMs', { below: nowMs + 1, max: DUE_PER_ENTRY_MAX }))
        if (claim.heir === null) sendClaim(state, name, claim, context);
        else tryHeir(state, rules, claim, context);
    },
    after(state) {
      for (const { table, key } of state.undoLog.changed(true)) {
        const found = tables.find(({ part }) => table.endsWith(`.${part}`));
        if (found !== undefined) compare(state, found, key as Value);
      }
    },
    due(state) {
      const dueMs = Math.min(sweepMs(state, rules), (state.claims.least('dueMs') as number | undefined) ?? Infinity);
      return dueMs === Infinity ? undefined : dueMs;
    },
    [isIdle]: () => true,
  });
  return [feature as Feature, ...claimKeepersIn(plan.parts)];
}

function sweepMs({ swept }: State, { layout }: Rules): number {
  const row = swept.get(layout);
  return row === undefined ? 0 : (row.againMs ?? Infinity);
}

/** A publish may have added the option to a table with rows, or renamed the table. */
function sweep(state: State, { tables, layout }: Rules, againMs: number | null): void {
  const { swept, claims } = state;
  if (swept.oldest !== undefined) swept.delete(swept.oldest.layout);
  swept.put({ layout, againMs });
  for (const { bag } of Array.from(claims)) claims.update(bag, WITHDRAWN);
  for (const table of tables) {
    const stored = storedOf(state, table);
    for (const row of stored) compare(state, table, stored.keyOf(row));
  }
}

const WITHDRAWN = { row: '', guild: 0, heir: null, dueMs: 0 } as const;

/** Notes a claim if the row's guild or bag has changed. */
function compare(state: State, table: GuildTable, key: Value): void {
  const [{ claims }, row, id] = [state, rowOf(state, table, key), JSON.stringify([table.part, key])];
  const first = table.bags.map((column) => row?.[column]).find(isBag);
  const [bag, guild] = first === undefined ? [0, 0] : [bagNumber(first), Number(row?.[table.guild] ?? 0)];
  const [known] = claims.by('row', id);
  if (known?.bag === bag && known.guild === guild) return;
  if (known !== undefined) claims.update(known.bag, WITHDRAWN);
  if (guild > 0) claims.put({ bag, row: id, guild, heir: null, endedMs: 0, dueMs: 0 });
}

function sendClaim({ claims }: State, asker: string, { bag, guild }: Claimed, context: EntryContext): void {
  const to = context.here.homeOf(GUILD_CLAIMS);
  const hasRoom = to !== undefined && hasSpareRoom(context, to);
  if (!hasRoom || !context.emit(bagClaimed, { asker, bag, guild }, { to, keep: 'always' }))
    claims.update(bag, { dueMs: context.nowMs + NO_ROOM_MS });
  else if (guild === 0) claims.delete(bag);
  else claims.update(bag, { dueMs: null });
}

function takeEnd({ claims }: State, { bag, guild, heir }: GuildEnd, nowMs: number): void {
  if (claims.get(bag)?.guild === guild) claims.update(bag, { heir, endedMs: nowMs, dueMs: nowMs });
}

/** The end of the entry withdraws the claim if the row has passed on. */
function tryHeir(state: State, { tables, options }: Rules, claim: Claimed, context: EntryContext): void {
  const dueMs = context.nowMs + waitAfter(context.nowMs - claim.endedMs);
  state.claims.update(claim.bag, { dueMs });
  const [part, key] = JSON.parse(claim.row) as [string, Value];
  const table = tables.find((each) => each.part === part);
  const row = table && rowOf(state, table, key);
  if (table === undefined || row?.[table.guild] !== claim.guild) return void state.claims.update(claim.bag, WITHDRAWN);
  const within = nestedContextOf(context);
  const [takeBack, guard] = [within.mark(), state.owner.call.guard?.follow(context, true)];
  noteCall(options.at, 0);
  try {
    // The next try comes after the outcome of an unpaid row.
    waitingRunOf(state.owner)(context, options, (given) => passOn(given, table, row, claim.heir ?? 0), {
      isFinal: true,
    });
    if (guard?.wasAbsent() === true) takeBack();
  } catch (cause) {
    takeBack();
    if (guard?.wasAbsent() !== true) within.failed(options.at, cause, dueMs);
  }
}

function storedOf({ owner }: State, { part }: GuildTable): Table<AnyRow> {
  return tableNamed(owner, `.${part}`) as Table<AnyRow>;
}

/** No guard hears of this read, because no rule makes it. */
function rowOf(state: State, table: GuildTable, key: Value): AnyRow | undefined {
  const stored = storedOf(state, table);
  return stored.peek(keyName(stored.plan), key)[0];
}
