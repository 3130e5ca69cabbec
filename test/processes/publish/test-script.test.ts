// Which tests `publish` runs for a project's `test` script, and what it says if it runs none.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { testProject } from '../../../src/adapters/node/code/studio-project.ts';
import { runTestScript } from '../../../src/adapters/node/code/test-script.ts';
import { rehearseChange } from '../../../src/dev/rehearsal.ts';
import type { WorldFile } from '../../../src/host/core/world-file.ts';
import type { ChangeToTry } from '../../../src/host/publish/change-trial.ts';
import { world } from '../../../src/index.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const OPTIONS = { hasTests: true, hasSimulation: false, limitMs: undefined, note() {} };

function projectWith(t: TestContext, script: string | undefined): string {
  const folder = studioFolder(t);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ scripts: { test: script } }));
  return folder;
}

async function published(t: TestContext, script: string | undefined): Promise<string> {
  const change = { own: { file: join(projectWith(t, script), 'world.ts') } } as ChangeToTry;
  const features = world({}, { stock: [] });
  return (await rehearseChange(change, OPTIONS, { features } as unknown as WorldFile)).join('\n');
}

test("the project's own script decides", async (t) => {
  assert.equal(
    await published(t, 'node -e "process.exit(process.env.CI ? 0 : 1)"'),
    "Your project's tests pass: `npm test`",
  );
  await assert.rejects(
    published(t, 'echo the sword is free && exit 1 && bluemarble test'),
    /Nothing was published[^]*sword is free/,
  );
});

test('a publish without tests says why none ran', async (t) => {
  for (const [script, why] of [
    ['jest --watchAll', /watches files/],
    ['vitest watch', /watches files/],
    [undefined, /no `test` script/],
    ['echo "Error: no test specified" && exit 1', /no `test` script/],
  ] as const) {
    assert.match(await published(t, script), new RegExp(`^No tests ran, because .*${why.source}`));
  }
});

test("publishing an example of this clone doesn't run the clone's own tests", async () => {
  const example = join(import.meta.dirname, '../../../examples/auction.ts');
  assert.equal((await testProject(example, { begins: assert.fail })).kind, 'none');
});

test('a script that never ends is stopped', async (t) => {
  assert.match(
    (await runTestScript(projectWith(t, 'node -e "setInterval(() => {}, 1000)"'), 500)) ?? '',
    /didn't end within/,
  );
});
