// Every example of the manual behaves alike with shards and zones. A commit plays one, and the whole suite all of them.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { playTwin } from '../../../src/sim/simulate/twin-play.ts';
import { describeDifference } from '../../../src/sim/twin/twin-report.ts';
import { untilNight } from '../../support/nightly.ts';
import { sampleOf } from '../../support/sample.ts';

const EXAMPLES = join(import.meta.dirname, '../../../examples');
const SEEDS = untilNight === false ? 5 : 1;

const isWorld = (name: string): boolean =>
  name.endsWith('.ts') && /^export default/m.test(readFileSync(join(EXAMPLES, name), 'utf8'));

for (const name of sampleOf([
  ...readdirSync(EXAMPLES).filter(isWorld).sort(),
  'quest/world.ts',
  'homestead/world.ts',
])) {
  test(`examples/${name} passes the twin test`, async () => {
    const { features, nextAction } = await readWorldFile(join(EXAMPLES, name));
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { difference, rules } = await playTwin({ features, nextAction, seed });
      assert.equal(difference && `Seed ${seed}: ${describeDifference(difference)}`, null);
      assert.ok(
        rules.some(({ runs, inHub }) => inHub !== null && inHub < runs),
        'some rule runs outside the hub',
      );
    }
  });
}
