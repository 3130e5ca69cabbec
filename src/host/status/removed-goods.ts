// Reports gold and items that a removed feature still holds.
//
// `view.ts` calls it for `status`, and `change-trial.ts` for `publish`. It's pure.
import {
  type GoodsCount,
  HELD_GOODS,
  type HeldByFeature,
  heldGoods,
  RELEASE_GOODS,
} from '../../wire/economy/held-goods.ts';
import type { GroupAudit } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { mostAdvancedCopies, readFact } from './audits.ts';
import { count, grouped } from '../core/lines.ts';

/** The part of a log's trial that says what the removed features leave behind. */
interface LeftInLog {
  readonly log: string;
  readonly held: readonly HeldByFeature[];
  /** The removed features that use gold or items and keep no record of them. */
  readonly unrecorded: readonly string[];
}

export function strandedGoods(audits: readonly GroupAudit[]): readonly TroubleView[] {
  // Don't filter copies by this fact: the most advanced copy drops it once the goods are released.
  return mostAdvancedCopies(audits).flatMap(({ group, facts }) =>
    (readFact(heldGoods.value, facts[HELD_GOODS]) ?? []).map(({ feature, ...goods }) => {
      const text =
        `the removed feature "${feature}" holds ${goodsText(goods)} that players can't use. Add it again, or give them back ` +
        `and delete its rows with \`${releaseCommand(feature, group)}\`. If gold remains after that, see "force" in docs/operate/publish.md`;
      return { node: group, about: 'goods', text, times: 1, lastsMs: 0 };
    }),
  );
}

/** Describes the goods held by the features that a change removes. */
export function heldLines(logs: readonly LeftInLog[]): readonly string[] {
  const lines = logs.flatMap(({ log, held, unrecorded }) => [
    ...held.map(
      ({ feature, ...goods }) =>
        `"${feature}" still holds ${goodsText(goods)} in ${log}. Players can't use them until you add it again, or run ` +
        `\`${releaseCommand(feature, log)}\`.`,
    ),
    ...unrecorded.map(
      (feature) =>
        `"${feature}" may still hold gold or items, and has no record of them. Players can't use them until you add it again. ` +
        'Have its rules free them before you remove it.',
    ),
  ]);
  return [...new Set(lines)];
}

function goodsText({ gold, items }: GoodsCount): string {
  return [...(gold === 0 ? [] : [`${grouped(gold)} gold`]), ...(items === 0 ? [] : [count(items, 'item')])].join(
    ' and ',
  );
}

function releaseCommand(feature: string, log: string): string {
  return `bluemarble feature call '${RELEASE_GOODS}' '${JSON.stringify({ feature })}' --region ${log} --why removed`;
}
