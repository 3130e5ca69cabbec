// The 67 commands that stood at the top level up to 0.3.0. The program no longer knows them.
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

/** Maps each former word to today's spelling. */
export const FORMER_SPELLINGS: ReadonlyMap<string, string> = new Map([
  ...Object.entries(MOVED).flatMap(([noun, names]) =>
    names.split(' ').map((name) => [name, `${noun} ${name}`] as const),
  ),
  ['key', 'access service-key'],
  ['reset', 'player reset-password'],
  ['shards', 'shard list'],
]);
