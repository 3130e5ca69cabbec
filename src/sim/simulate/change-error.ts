// The error of a change that a test makes to its world.
//
// `growth.ts` and `published-code.ts` throw it. The nodes word their refusals for operators, so it names the test's
// methods in place of commands.

const TEST_WORDS: readonly (readonly [RegExp, string])[] = [
  [/`bluemarble node add[^`]*`/g, '`game.addNode()`'],
  [/`bluemarble world site add[^`]*`/g, '`game.addSite()`'],
  [/`bluemarble (?:region )?zone merge[^`]*`/g, '`game.merge()`'],
  [/`bluemarble (?:status|world members)`/g, '`game.topology`'],
  [/`export const retired = (\[[^`]*\])`/g, '`game.publish(world, { retired: $1 })`'],
  [/`bluemarble realm merge (\S+) (\S+)`/g, "`game.mergeRealm('$1', '$2')`"],
  [/`bluemarble realm set (\S+) --players-max (\d+)`/g, "`game.addRealm('$1', { playersMax: $2 })`"],
  [/add --accept-loss\./g, 'add `acceptLoss: true`.'],
  [/`?--accept-missing-spends`?/g, '`acceptMissingSpends: true`'],
  [/`?--(at|map|members|site)\b(?: [\w-]+`|`)?/g, 'the option `$1`'],
];

export const HEAL_AND_REPEAT = 'The change may be lost. Await game.heal(), and then repeat this call.';

/** A method such as `game.split` or `game.publish` couldn't change the world. The message says what to do. */
export class ChangeError extends Error {
  override readonly name = 'ChangeError';
  /**
   * `bad-arguments` and `refused` mean that the change has no effect. `unfinished` means that too much of the world is
   * down. The change may be lost, so repeat the call after `game.heal()`. `abandoned` means that the change began but
   * came to nothing. A split that finds nothing to move leaves a spare zone and its node.
   */
  readonly reason: 'bad-arguments' | 'refused' | 'unfinished' | 'abandoned';

  constructor(reason: ChangeError['reason'], sentence: string) {
    super(TEST_WORDS.reduce((text, [command, method]) => text.replaceAll(command, method), sentence));
    this.reason = reason;
  }
}
