// A process tells the uncaught errors of a studio's code from its own.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { studioFolder } from '../../support/studio-folder.ts';

const STUDIO = `
export const go = Promise.withResolvers();
go.promise.then(() => setTimeout(() => { throw 'top'; }));
export const logIns = {
  fetches: () => void fetch('data:broken'),
  timer: () => void setTimeout(() => { throw 'text'; }),
  late: async () => { await null; Promise.reject(7); },
  fine: async () => 'id',
};
export const rejects = () => void Promise.reject('rule');
export const waits = () => void setTimeout(() => JSON.parse('{'));
export const throwsText = () => void setTimeout(() => { throw 'text'; });
export const throws = () => JSON.parse('{');`;

const source = (path: string): string => JSON.stringify(new URL(`../../../src/${path}.ts`, import.meta.url));

const ENGINE = `
import { catchStrayFaults, trackedLogIns } from ${source('adapters/node/processes/stray-faults')};
import { loadModule } from ${source('adapters/node/code/module-file')};
import { withinBudget } from ${source('base/step-budget')};
const { exports: studio } = await loadModule(import.meta.dirname + '/studio.ts', '');
const { fetches, timer, late, fine } = trackedLogIns(studio.logIns);
let caught;
catchStrayFaults({ ofStudio: () => caught('studio'), ofEngine: () => caught('engine') });
const owners = { studio: [], engine: [] };
const alive = setInterval(() => {}, 10);
for (const [name, run] of Object.entries({
  top: studio.go.resolve, fetches, timer, late,
  rule: () => withinBudget('rule', studio.rejects),
  schema: studio.waits,
  schemaText: () => withinBudget('a schema', studio.throwsText),
  interrupted: () => setTimeout(() => studio.throws()),
  afterLogIn: async () => { await fine(); throw new Error(); },
  ownTimer: () => setTimeout(() => { throw new Error(); }),
})) owners[await new Promise((resolve) => { caught = resolve; run(); })].push(name);
clearInterval(alive);
console.log(JSON.stringify(owners));`;

test("work that a studio's code left running is the studio's fault, and all else is the engine's", (t) => {
  const folder = studioFolder(t);
  writeFileSync(join(folder, 'studio.ts'), STUDIO);
  writeFileSync(join(folder, 'engine.mjs'), ENGINE);
  assert.deepEqual(JSON.parse(execFileSync(process.execPath, [join(folder, 'engine.mjs')], { encoding: 'utf8' })), {
    studio: ['top', 'fetches', 'timer', 'late', 'rule', 'schema', 'schemaText'],
    engine: ['interrupted', 'afterLogIn', 'ownTimer'],
  });
});
