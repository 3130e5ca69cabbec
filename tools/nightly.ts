// `npm run nightly`: the whole suite, then every campaign. It stops at the first failure.
//
// The commit's hash picks the seeds, and `TEST_SAMPLE` overrides it. `npm run release` packs only after this has passed.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { commitHash } from './commit-hash.ts';

const ROOT = join(import.meta.dirname, '..');
const SEEDS = 10_000;
/** `sim` takes seeds up to a billion. */
const SEED_RANGES = 99_999;

interface Step {
  /** The arguments of npm. */
  readonly words: string;
  readonly env?: Readonly<Record<string, string>>;
}

function stepsFrom(seed: number): readonly Step[] {
  const chaos = `run bluemarble -- chaos --seed ${seed / SEEDS}`;
  const [loot, quest] = ['--world examples/loot.ts --shards 3', '--world examples/quest/world.ts --shards 2'];
  return [
    { words: 'test -- --nightly' },
    // In two runs, because a test file may take only 30 minutes.
    ...[seed, seed + SEEDS / 2].map((from) => ({
      words: 'test -- zones/seeds',
      env: { ZONE_SEEDS: `${from}-${from + SEEDS / 2 - 1}` },
    })),
    { words: `run sim -- --seeds ${SEEDS} --from ${seed}` },
    { words: 'run sim -- --planted' },
    { words: 'test -- backup/seeds', env: { BACKUP_SEEDS: `${seed}-${seed + 199}` } },
    ...['quest/world', 'homestead/world', 'loot'].map((file) => ({
      words: `run bluemarble -- test --twin --world examples/${file}.ts --seeds 200 --from ${seed}`,
    })),
    { words: `${chaos} --for 300s --each` },
    { words: `${chaos} --for 300s --fight` },
    { words: `run sim -- ${loot} --seeds 30 --from ${seed}` },
    { words: `${chaos} --for 60s ${loot}` },
    { words: `run sim -- ${quest} --seeds 30 --from ${seed}` },
    { words: `${chaos} --for 40s ${quest}` },
    { words: `${chaos} --for 180s --grow` },
    { words: `${chaos} --for 180s --grow ${quest}` },
    { words: 'run bench -- csharp 10 faults' },
    { words: 'run bench -- failover 1 kill' },
  ];
}

function isCommitted(): boolean {
  const { status, stdout } = spawnSync('git', ['status', '--porcelain'], { cwd: ROOT, encoding: 'utf8' });
  return status === 0 && stdout === '';
}

function main(): number {
  if (process.argv.includes('--release')) {
    if (!isCommitted()) {
      console.error('npm run release: a release is one commit. Use a git clone, and commit your changes first.');
      return 2;
    }
    process.env['REQUIRE_ENGINES'] = '1';
  }
  const sample = process.env['TEST_SAMPLE'] ?? commitHash(ROOT);
  for (const { words, env = {} } of stepsFrom((1 + (crc32(sample) % SEED_RANGES)) * SEEDS)) {
    const command = [...Object.entries(env).map((pair) => pair.join('=')), 'npm', words].join(' ');
    console.log(`\nnpm run nightly, sample ${sample}: ${command}`);
    const options = { cwd: ROOT, shell: true, stdio: 'inherit', env: { ...process.env, ...env } } as const;
    if (spawnSync(`npm ${words}`, options).status === 0) continue;
    console.error(`\nnpm run nightly: FAILED. To repeat it: ${command}`);
    return 1;
  }
  console.log(`\nnpm run nightly: everything passed with sample ${sample}`);
  return 0;
}

process.exitCode = main();
