// Mutates `deploy/server.json`, which `world deploy server` leaves for `world ship`.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import type { Random } from '../../../src/base/random.ts';
import { OUT } from '../../../src/host/deploy/project.ts';
import { readServerPlan, SERVER_PLAN } from '../../../src/host/deploy/server-plan.ts';
import { inFolder } from '../in-folder.ts';
import { mutatedText } from '../mutated-text.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const SERVER = { name: 'my-game', domain: 'play.example.com', worldFile: 'src/world.ts', page: 'dist' };

export const draw: Draw = (random) => () => inFolder(async (folder) => readServer(folder, random));

/** The name and the domain become parts of paths and of commands on the server. */
function readServer(folder: string, random: Random): Verdict {
  mkdirSync(join(folder, OUT));
  writeFileSync(join(folder, OUT, SERVER_PLAN), mutatedText(JSON.stringify(SERVER), random));
  return judge(
    () => readServerPlan(folder),
    ({ name, domain, page = 'dist' }) => {
      for (const word of [name, domain]) assert.match(word, /^[a-z\d][a-z\d.-]*$/);
      assert.doesNotMatch(page, /^[/-]|(?:^|\/)\.\.?(?:\/|$)|[\s'"$`]/);
    },
    [StartError],
  );
}
