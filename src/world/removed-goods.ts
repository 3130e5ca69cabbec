// Finds and releases the gold and items that removed features still hold.
//
// `feature-reads.ts` asks what they hold, and `group-machine.ts` applies a release.
// 1. A release frees nothing that another feature has set aside.
// 2. A release deletes the feature's rows. Else they would claim the goods again when the feature returns.
import { done, ForeignDataError, InvalidInputError, rejected } from '../base/errors.ts';
import type { CommandEnvelope } from '../wire/command.ts';
import { type HeldByFeature, RELEASE_GOODS, releaseGoods } from '../wire/held-goods.ts';
import { DisabledFeature } from './disabled-feature.ts';
import type { FeatureRegistry } from './feature-versions.ts';
import { type Command, command, type Feature } from './feature.ts';
import { createHeldTable, GOLD, type GoodsRecord, heldKey, type HeldRow, type HeldTable } from './held-rows.ts';
import type { Part, Parts } from './parts.ts';
import { argsOf } from './replies.ts';

/** Balances and items that one entry frees. Each becomes a move in one line of the audit log. */
export const RELEASED_MAX = 2_000;

type Rules = Pick<FeatureRegistry, 'find'>;

export interface Release {
  readonly part: Part;
  readonly call: Command;
  /** Returns the parts of the log once the call is done. */
  readonly after: () => Parts;
}

export function goodsOfRemoved({ disabled }: Parts, rules: Rules): readonly HeldByFeature[] {
  return disabled.flatMap((removed) => {
    if (removed.codeIn(rules)?.goods === undefined) return [];
    const { gold, items } = removed.heldCount;
    return gold + items === 0 ? [] : [{ feature: removed.featureVersion.name, gold, items }];
  });
}

/** Returns `undefined` for any other command. So does a log without any record, which earlier releases may share. */
export function releaseIn({ call, args: bytes }: CommandEnvelope, parts: Parts, rules: Rules): Release | undefined {
  if (call !== RELEASE_GOODS) return undefined;
  const removed = parts.disabled.flatMap((each) => {
    const { goods } = codeOf(each, rules);
    return goods === undefined ? [] : [{ sleeper: each, goods }];
  });
  const keeper = [...removed, ...parts.all.map(({ feature }) => feature)].find(({ goods }) => goods)?.goods?.keeper;
  const part = parts.all.find(({ featureVersion }) => featureVersion.name === keeper);
  if (part === undefined) return undefined;
  const args = argsOf(releaseGoods.args, bytes);
  const name = args instanceof InvalidInputError ? '' : args.feature;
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
  return { part, ...releaseOf(found, others, parts) };
}

function releaseOf(
  { sleeper, goods }: { readonly sleeper: DisabledFeature; readonly goods: GoodsRecord },
  others: readonly HeldTable[],
  parts: Parts,
): Omit<Release, 'part'> {
  const left = createHeldTable(sleeper.featureVersion.name);
  const batch: HeldRow[] = [];
  let isDone = true;
  for (const row of sleeper.held) {
    const isFreed = row.held > 0 && batch.length < RELEASED_MAX;
    if (isFreed) batch.push(row.item === GOLD ? withoutFreedByOthers(row, others) : row);
    else if (row.held > 0) isDone = false;
    if (!isFreed || row.beyond > 0) left.insert(isFreed ? { ...row, held: 0 } : row);
  }
  const call = command('operator', releaseGoods, (keeperState: unknown) => {
    const freed = { gold: 0, items: 0 };
    for (const row of batch) freed[row.item === GOLD ? 'gold' : 'items'] += goods.giveBack(keeperState, row);
    return done({ gold: Math.min(freed.gold, Number.MAX_SAFE_INTEGER), items: freed.items, isDone });
  });
  // A feature that holds nothing keeps its rows.
  const after = (): Parts =>
    batch.length === 0 ? parts : parts.withDisabled(new DisabledFeature(sleeper.featureVersion, goods.saveAlone(left)));
  return { call: call as Command, after };
}

/** Gold has no identity. If another feature freed more than it held, that may have been this gold. */
function withoutFreedByOthers(row: HeldRow, others: readonly HeldTable[]): HeldRow {
  const beyond = others.reduce((sum, rows) => sum + (rows.get(heldKey(row.player, GOLD))?.beyond ?? 0), 0);
  return { ...row, held: Math.max(0, row.held - beyond) };
}

/** A copy without the code must not answer differently than the others. */
function codeOf(removed: DisabledFeature, rules: Rules): Feature {
  const code = removed.codeIn(rules);
  if (code !== undefined) return code;
  const { name, code: digest } = removed.featureVersion;
  throw new ForeignDataError(`the log has "${name}" of the code ${digest}, which is not kept here`);
}
