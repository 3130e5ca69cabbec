// The spellings that commands had up to 0.3.0, before they were grouped. Scripts use them, so they work for good.
//
// `command-words.ts` replaces them before the parser sees them. The help and completion never offer them.

/** These commands have kept their names, and moved under a noun. A new command doesn't belong here. */
const MOVED: Readonly<Record<string, string>> = {
  feature: 'describe types maps call close open skip sagas locks',
  player:
    'who ban unban mute unmute hold release sign-out sanctions reports appeals gift unlink export erase erasures ' +
    'remove-guests',
  access: 'staff keys confirm decline end-sessions replace-key',
  world: 'dashboard deploy topology certs invite engines site members move-log audit undo archive load players',
  node: 'restart replace transfer promote',
  region: 'checkpoint checkpoints restore zone',
  shard: 'move',
  fault: 'kill pause resume partition heal chaos sim verify maelstrom',
};

/** Maps each released word to the words of today. */
export const RELEASED_SPELLINGS: ReadonlyMap<string, readonly string[]> = new Map([
  ...Object.entries(MOVED).flatMap(([noun, names]) => names.split(' ').map((name) => [name, [noun, name]] as const)),
  ['key', ['access', 'service-key']],
  ['reset', ['player', 'reset-password']],
  ['shards', ['shard', 'list']],
]);

/** Replaces the released spellings in a command line. */
export function inCurrentSpelling(words: readonly string[]): readonly string[] {
  const [first = '', ...rest] = words;
  if (first === 'up') return words.map((word, at) => asEngineOption(word, words[at + 1]));
  const current = RELEASED_SPELLINGS.get(first);
  return current === undefined ? words : [...current, ...rest];
}

/** `up --service SLOT=ADDRESS` means `--engine`. Without a value, `--service` is another option. */
function asEngineOption(word: string, next: string = ''): string {
  const hasValue = word.startsWith('--service=') || (word === '--service' && /^[^-].*=/.test(next));
  return hasValue ? word.replace('--service', '--engine') : word;
}
