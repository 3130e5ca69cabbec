// Finds and releases the gold and items that removed features still hold.
//
// `feature-reads.ts` asks what they hold, and `feature-machine.ts` applies a release.
// 1. A release frees nothing that another feature has set aside. Gold that may be another's stays on record.
// 2. A release deletes the feature's rows. Else they would claim the goods again when the feature returns.
// 3. One entry looks at a limited number of rows. Rows that stay move to the end, so the next entry doesn't meet them.
import { done, ForeignDataError, InvalidInputError, rejected } from '../../base/errors.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { type GoodsCount, type HeldByFeature, releaseGoods } from '../../wire/economy/held-goods.ts';
import type { DisabledFeature } from '../core/disabled-feature.ts';
import type { FeatureRegistry } from '../core/feature-versions.ts';
import { type Command, command, type Feature, type Surroundings } from '../core/feature.ts';
import {
  END_OF_PASS,
  GOLD,
  type GoodsRecord,
  heldKey,
  type HeldRow,
  type HeldTable,
  isAmount,
} from '../goods/held-rows.ts';
import { Ledger } from '../ledger/ledger.ts';
import { claimedBy, stockClaims } from '../ledger/locks.ts';
import type { RunningFeature, RunningFeatures } from '../core/running-features.ts';
import { argsOf } from '../core/replies.ts';

/** Balances and items that one entry frees. Each becomes a move in one line of the audit log. */
export const RELEASED_MAX = 2_000;

type Rules = Pick<FeatureRegistry, 'find'>;

export interface Release {
  readonly part: RunningFeature;
  readonly call: Command;
  /** Returns the features of the log once the call is done. */
  readonly after: () => RunningFeatures;
}

export function goodsOfRemoved({ disabled }: RunningFeatures, rules: Rules): readonly HeldByFeature[] {
  return disabled.flatMap((removed) => {
    if (removed.codeIn(rules)?.goods === undefined) return [];
    const { gold, items } = removed.heldCount;
    return gold + items === 0 ? [] : [{ feature: removed.featureVersion.name, gold, items }];
  });
}

/** Takes a command that releases goods. Returns `undefined` in a log without any record. */
export function releaseIn({ args: bytes }: CommandEnvelope, parts: RunningFeatures, rules: Rules): Release | undefined {
  const removed = parts.disabled.flatMap((each) => {
    const { goods } = codeOf(each, rules);
    return goods === undefined ? [] : [{ sleeper: each, goods }];
  });
  const keeper = [...removed, ...parts.all.map(({ feature }) => feature)].find(({ goods }) => goods)?.goods?.keeper;
  const part = parts.all.find(({ featureVersion }) => featureVersion.name === keeper);
  if (part === undefined) return undefined;
  const args = argsOf(releaseGoods.args, bytes);
  const [name, isForced] = args instanceof InvalidInputError ? ['', false] : [args.feature, args.force === true];
  const found = removed.find(({ sleeper }) => sleeper.featureVersion.name === name);
  if (found === undefined) {
    const why = `"${name}" isn't a removed feature with a record of goods. \`bluemarble status\` names those`;
    const refuse = command('operator', releaseGoods, () => rejected('not-removed', why));
    return { part, call: refuse as Command, after: () => parts };
  }
  const others = [
    ...parts.all.flatMap(({ feature, state }) => feature.goods?.rowsOf(state) ?? []),
    ...removed.filter((each) => each !== found).map(({ sleeper }) => sleeper.held),
  ];
  return { part, ...releaseOf({ ...found, others, isForced }, parts) };
}

interface Releasing {
  readonly sleeper: DisabledFeature;
  readonly goods: GoodsRecord;
  /** The records of all other features. */
  readonly others: readonly HeldTable[];
  readonly isForced: boolean;
}

function releaseOf(releasing: Releasing, parts: RunningFeatures): Omit<Release, 'part'> {
  const { sleeper, goods } = releasing;
  const { gold, items } = sleeper.heldCount;
  const { rows, isDone } = gold + items === 0 ? { rows: [], isDone: true } : nextBatch(sleeper.held);
  // A scope without undo logs may run the call again later, when the records have changed.
  const batch = rows.map((row) => ({ row, ...claimsOfOthers(row, releasing.others) }));
  let left: readonly HeldRow[] = [];
  const call = command('operator', releaseGoods, (keeperState: unknown, _args, { here }) => {
    const freed = { gold: 0, items: 0 };
    left = batch.map((each) => {
      const { given, kept } = giveBack(keeperState, each, releasing, here);
      freed[each.row.item === GOLD ? 'gold' : 'items'] += given;
      return { ...each.row, held: kept };
    });
    return done({ gold: Math.min(freed.gold, Number.MAX_SAFE_INTEGER), items: freed.items, isDone });
  });
  // A feature that holds nothing keeps its rows.
  const after = (): RunningFeatures =>
    gold + items === 0 ? parts : parts.withDisabled(sleeper.released(goods, (held) => moveOn(held, left, isDone)));
  return { call: call as Command, after };
}

function nextBatch(held: HeldTable): { readonly rows: readonly HeldRow[]; readonly isDone: boolean } {
  const rows: HeldRow[] = [];
  for (const row of held) {
    if (row.player === END_OF_PASS.player) break;
    if (rows.length === RELEASED_MAX) return { rows, isDone: false };
    rows.push(row);
  }
  return { rows, isDone: true };
}

/** Deletes the rows of a batch, or moves them behind the end of the pass. Returns the goods that left the record. */
function moveOn(held: HeldTable, left: readonly HeldRow[], isDone: boolean): GoodsCount {
  const endKey = held.keyOf(END_OF_PASS);
  if (isDone) held.delete(endKey);
  else if (!held.has(endKey)) held.insert(END_OF_PASS);
  const gone = { gold: 0, items: 0 };
  for (const row of left) {
    const key = held.keyOf(row);
    if (isAmount(row)) gone[row.item === GOLD ? 'gold' : 'items'] += (held.get(key)?.held ?? 0) - row.held;
    else gone.items += 1;
    held.delete(key);
    if (row.held > 0 || row.beyond > 0) held.insert(row);
  }
  return gone;
}

/** These describe one player's gold, or one of their stacks. */
interface Claims {
  /** Other features have this much on record. */
  readonly claimed: number;
  /** Other features have freed this much beyond their records. Gold has no identity, so it may have been this row's. */
  readonly doubtful: number;
}

function claimsOfOthers({ player, item }: HeldRow, others: readonly HeldTable[]): Claims {
  const rows = others.flatMap((each) => each.get(heldKey(player, item)) ?? []);
  return {
    claimed: rows.reduce((sum, { held }) => sum + held, 0),
    doubtful: rows.reduce((sum, { beyond }) => sum + beyond, 0),
  };
}

/** Doubtful gold stays on record as far as it's still locked and no other record explains that. */
function giveBack(
  keeperState: unknown,
  { row, claimed, doubtful }: Claims & { readonly row: HeldRow },
  { goods, isForced }: Releasing,
  here: Surroundings,
): { readonly given: number; readonly kept: number } {
  if (!isAmount(row)) return { given: goods.giveBack(keeperState, row), kept: 0 };
  const knowsOwners = keeperState instanceof Ledger;
  const ofStock = knowsOwners ? claimedBy(stockClaims(keeperState, here, row.player, row.item)) : 0;
  const locked = goods.lockedAmount(keeperState, row) - ofStock;
  const certain = Math.max(0, Math.min(locked, row.held - doubtful));
  // This feature may have freed gold that the others still have on record.
  const unexplained = locked - certain - Math.max(0, claimed - row.beyond);
  const rest = Math.max(0, Math.min(row.held - certain, unexplained));
  const given = goods.giveBack(keeperState, { ...row, held: isForced ? certain + rest : certain });
  return { given, kept: isForced ? 0 : rest };
}

/** A copy without the code must not answer differently than the others. */
function codeOf(removed: DisabledFeature, rules: Rules): Feature {
  const code = removed.codeIn(rules);
  if (code !== undefined) return code;
  const { name, code: digest } = removed.featureVersion;
  throw new ForeignDataError(`the log has "${name}" of the code ${digest}, which is not kept here`);
}
