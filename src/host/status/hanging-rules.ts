// Describes the rules that nodes hang in, and names the command that helps.
//
// `view.ts` shows them as troubles, and `up`, `publish` and `feature skip` print them. It's pure.
import { DUE_ROWS } from '../../base/running-rule.ts';
import { shellWord } from '../../base/shell-word.ts';
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import { STORE_NAME } from '../../services/topology/store-plan.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { Hang, RuleRun, Skip } from '../../wire/status/hangs.ts';
import type { NodeFacts, TroubleView } from '../../wire/status/world-view.ts';

export function hangingRules(topology: Topology, nodes: readonly NodeFacts[]): readonly TroubleView[] {
  return nodes.flatMap(({ name, hang, unfinishedSkip }) => {
    const text = unfinishedSkip === undefined ? hang && hangText(topology, hang) : unfinishedText(unfinishedSkip);
    return text === undefined ? [] : { node: name, about: 'hang', text, times: 1, lastsMs: hang?.forMs ?? 0 };
  });
}

/** Names each rule that players can't use until the next publish. `code` is the digest of the world's present code. */
export function skippedRules(topology: Topology, skips: readonly Skip[], code: string): readonly TroubleView[] {
  return skips.flatMap((skip) => {
    const log = nameOfLog(topology, skip.log);
    const whom = failsFor(skip);
    if (log === undefined || whom === undefined || skip.code !== code) return [];
    const text =
      `${describeRun(topology, skip)} hung, so it fails for ${whom}. ` +
      'Correct it, and run `bluemarble publish FILE`';
    return { node: log, about: 'hang', text, times: 1, lastsMs: 0 };
  });
}

/** A skipped event has a report of its own. */
function failsFor({ isOff, player, sender }: Skip): string | undefined {
  if (isOff) return 'everybody';
  if (sender === DUE_ROWS) return 'this row';
  return player > 0 ? 'this player' : undefined;
}

function unfinishedText(rule: string): string {
  return `The skip of ${rule} isn't finished. If its command has ended, run \`bluemarble feature skip ${shellWord(rule)}\` again`;
}

export function hangText(topology: Topology, hang: Hang): string {
  const what = hang.hasEnded ? 'was running when the process ended, and may have filled its memory' : "doesn't return";
  return (
    `${describeRun(topology, hang)} ${what}. ` +
    `A running world skips it by itself. If this stays, run \`bluemarble feature skip ${shellWord(hang.rule)}\`. Then publish the corrected file`
  );
}

/** Returns a text such as `smith.melt (entry 12 of economy, player 7)`. */
export function describeRun(topology: Topology, { rule, log, index, player }: RuleRun): string {
  const name = nameOfLog(topology, log);
  const place = name === undefined ? 'outside any log' : `${index > 0 ? `entry ${index}` : 'a query'} of ${name}`;
  return `${rule} (${place}${player > 0 ? `, player ${player}` : ''})`;
}

function nameOfLog(topology: Topology, log: number): string | undefined {
  return log === STORE ? STORE_NAME : logsOf(topology).find(({ number }) => number === log)?.name;
}
