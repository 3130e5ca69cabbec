// Loads a world file as a server does, and plays it. `dev/two-processes.ts` starts it twice, and compares the answers.
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { answerParent } from '../adapters/node/processes/one-answer.ts';
import { catchStrayFaults } from '../adapters/node/processes/stray-faults.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { RuleError } from '../base/rule-guard.ts';
import { standIn } from '../base/sealing/stand-in.ts';
import type { Probe, ProbeTask } from '../dev/two-processes.ts';
import { mayDiffer, settingsFault, textsOf } from '../host/core/machine-reads.ts';
import { readWorldFile } from '../host/core/world-file.ts';

async function probe({ file, unlike }: ProbeTask): Promise<Probe> {
  if (unlike !== undefined) poseAsAnother(unlike);
  const read = noteVariables();
  const world = await readWorldFile(file);
  const why = settingsFault(world);
  if (why !== undefined) return { kind: 'refused', why };
  if (!mayDiffer(world)) return { kind: 'plain' };
  const { playProbe } = await import('../sim/simulate/probe-play.ts');
  // A node that has run for longer has other values in its modules' variables.
  if (unlike !== undefined) await playProbe(world, 2);
  const notes = await playProbe(world, 1);
  const texts = textsOf(world);
  // Node.js reads variables of its own during a `require`.
  const variables = [...read].filter((name) => texts.some(({ text }) => text.includes(name)));
  return { kind: 'played', variables, notes };
}

function poseAsAnother(variables: readonly string[]): void {
  for (const name of variables) process.env[name] = process.env[name] === '1' ? '2' : '1';
  const [host, cores, count] = [os.hostname(), os.cpus(), os.availableParallelism()];
  Object.assign(os, {
    hostname: () => `not-${host}`,
    cpus: () => [...cores, ...cores],
    availableParallelism: () => 2 * count,
  });
  syncBuiltinESMExports();
}

/** Collects the names that the studio's code looks up in the environment. */
function noteVariables(): ReadonlySet<string> {
  const names = new Set<string>();
  process.env = new Proxy(process.env, {
    get(variables, name) {
      if (standIn !== undefined && typeof name === 'string' && !(name in Object.prototype)) names.add(name);
      return Reflect.get(variables, name);
    },
    set: (variables, name, value) => Reflect.set(variables, name, value),
  });
  return names;
}

catchStrayFaults({ ofStudio() {}, ofEngine: () => process.exit(1) });
void answerParent((task: ProbeTask) =>
  probe(task).catch((cause: unknown): Probe => {
    if (!(cause instanceof StartError)) throw cause;
    return { kind: cause.cause instanceof RuleError ? 'refused' : 'unloaded', why: cause.message };
  }),
);
