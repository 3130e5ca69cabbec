// Decides whether this release may start a world of an earlier one, and says what may behave differently.
//
// `up.ts` asks before it writes anything. So after a refusal, the world still runs with its former release.
import { isFormerCode } from '../../adapters/node/code/kept-module.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { REVISION } from '../../world/core/revision.ts';
import { formerLevelOf } from '../core/former-engines.ts';
import { codeFolder, isCodeKept } from '../core/kept-code.ts';
import type { FormerWorld } from '../core/world-change.ts';
import type { WorldFile } from '../core/world-file.ts';
import { isMarkedUpgraded } from '../core/world-format.ts';

const PAGE = 'docs/upgrade/0.5.0.md';
/** Code of this API level means the same in 0.4.0 as today. */
const SAME_MEANING = 4;
/** Each line has the first API level that had today's behaviour. */
const DIFFERENCES: readonly (readonly [level: number, line: string])[] = [
  [2, 'A rule is rejected if it takes the goods of a restricted player.'],
  [3, 'A helper or a timer that asks where players stand throws, unless its feature lists `positions`.'],
  [3, "A feature can't release another feature's locks."],
  [4, "A regional rule's orders and its cost happen together or not at all, and its player waits for them."],
  [4, "A refused order takes its rule's rows back. `.alone()` keeps them, as a death or a party's loot needs."],
  [4, "A world with options allows no gifts between players, unless it says `trade: 'gifts'`."],
  [4, 'Goods that would count as nothing, such as a misspelled field, now throw.'],
  [4, 'Rules see nothing of their machine, such as its environment or time zone.'],
];

export interface StartingWorld extends Pick<FormerWorld, 'folder' | 'own'> {
  /** The other machines that answered. A machine of 0.4.0 reports no `engineRevision`. */
  readonly others?: readonly { readonly engineRevision?: number | undefined }[] | undefined;
}

/** Throws `StartError` if this machine can't run the file beside the machines of the previous release. */
export function refuseBesidePrevious({ folder, own, others = [] }: StartingWorld, file: WorldFile | undefined): void {
  // After the upgrade, the nodes refuse such a machine.
  if (isMarkedUpgraded(folder) || others.every(({ engineRevision = 0 }) => engineRevision >= REVISION)) return;
  if (file !== undefined && file.digest !== own?.digest) {
    throw new StartError(
      `Nothing was started: ${file.file} has changed, and another machine still runs 0.4.0. ` +
        'Keep the previous file, and publish this one when all machines run this release.',
    );
  }
  if (own === undefined || (isCodeKept(folder, own.digest) && formerLevelOf(folder, own.digest) === SAME_MEANING))
    return;
  throw new StartError(
    "Nothing was started: another machine runs 0.4.0, which gives this world's code an older meaning. " +
      'With 0.4.0, publish `world({ … }, { apiLevel: 4 })` first. ' +
      `Or stop the world with \`bluemarble down --all\`, and upgrade all machines together (${PAGE}).`,
  );
}

/** Returns the lines to print at the first start of a world whose logs a former engine has decided. */
export function firstStartLines({ folder, own }: Pick<FormerWorld, 'folder' | 'own'>): readonly string[] {
  const upgrading = "This world was stored by an earlier release. Once all its nodes run this one, it can't go back.";
  if (own === undefined || !isFormerCode(codeFolder(folder), own.digest)) return [upgrading];
  const level = formerLevelOf(folder, own.digest) ?? 1;
  const lines = DIFFERENCES.flatMap(([first, line]) => (level < first ? `  ${line}` : []));
  if (lines.length === 0) return [upgrading];
  return [
    upgrading,
    "Its code now has today's meaning, so these things may behave differently:",
    ...lines,
    `${PAGE} lists them all.`,
  ];
}
