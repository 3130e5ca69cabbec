// A set whose copies gossip under random faults: every seed mixes slow links, losses, cuts, crashes,
// blank disks and older ones, then heals.
import assert from 'node:assert/strict';
import test from 'node:test';
import { runRandomFaults } from '../../support/gossip-random-faults.ts';

const SEEDS = Number(process.env['GOSSIP_SEEDS'] ?? 80);
const FIRST = Number(process.env['GOSSIP_FIRST_SEED'] ?? 1);

test('no mix of faults loses what was acknowledged, hides what was shown, or keeps healed copies apart', () => {
  let [answered, read] = [0, 0];
  for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
    try {
      const { promises } = runRandomFaults(seed);
      answered += promises.answered;
      read += promises.read;
    } catch (cause) {
      throw new Error(`seed ${seed} (GOSSIP_FIRST_SEED=${seed} GOSSIP_SEEDS=1)`, { cause });
    }
  }
  assert.ok(answered > SEEDS && read > SEEDS, `${answered} changes and ${read} reads were answered`);
});

test('the same holds where copies feed each other in slices', () => {
  for (let seed = FIRST; seed < FIRST + SEEDS / 4; seed++) {
    assert.doesNotThrow(() => runRandomFaults(seed, undefined, true), `seed ${seed}`);
  }
});
