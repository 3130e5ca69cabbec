// A process that loads a studio's code as nodes do, and asks it. `test/processes/code/rule-guard.test.ts` reads what it prints.
import { join } from 'node:path';
import { readWorldFile } from '../../src/host/core/world-file.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { ALONE } from './unrevised-machine.ts';
import { AuthoredGroup } from './authored-group.ts';

const { features } = await readWorldFile(join(import.meta.dirname, 'studio/clock-world.ts'));
const group = new AuthoredGroup(features);
const failed = ({ cause }: { readonly cause: unknown }) => void group.faults.push(String(cause));
group.machine = createVersionedMachine(onlyThese(group.features), ALONE, failed).machine;
const ask = group.player(1);
const answers = ['clock', 'date', 'chance', 'timer', 'age', 'fair'].map((call) => {
  const answer = ask(`odd.${call}`);
  return [call, answer === 'faulty-call' ? (group.faults.pop() ?? '') : answer];
});
// Between rules all of it works.
const isAlive = Date.now() > 0 && new Date().getFullYear() > 2_000 && Math.random() < 1 && new Date(5) instanceof Date;
setTimeout(() => console.log(JSON.stringify({ answers: Object.fromEntries(answers), isAlive })), 1);
