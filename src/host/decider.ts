// Serves this engine's state machine to a later release, which runs it in a thread to replay this release's entries.
//
// The build packs this file with all that it imports, and `up` stores the pack in the world's folder.
// `world/former-log.ts` describes the calls. Later releases rely on their names and shapes.
import type { EngineCalls, LogToOpen } from './core/former-engines.ts';
import { findFeature, stockFeatures, worldFeatures } from '../presets/registry.ts';
import { logRules } from '../services/topology/log-rules.ts';
import { surroundingsOf } from '../services/topology/surroundings.ts';
import type { AuditLine } from '../wire/staff/audit-log.ts';
import type { Fault } from '../world/core/entry-work.ts';
import type { FormerStanding } from '../world/former-log.ts';
import { createVersionedMachine, type VersionedMachine } from '../world/group-machine.ts';
import { invariant } from '../base/errors.ts';
import { keptFeatures, settleCode, studioCode } from './core/kept-code.ts';
import { eraseInParts } from './replay/erased-since.ts';

export { kindOfError } from '../adapters/node/code/engine-errors.ts';

const logs = new Map<number, VersionedMachine>();
const lines: AuditLine[] = [];
const faults: Fault[] = [];

export const calls: EngineCalls = {
  open: async (id, log) => void logs.set(id, await open(log)),
  restore(id, snapshot) {
    logOf(id).machine.restore(snapshot);
    return standingOf(id);
  },
  apply(id, entry) {
    // A clone would carry the whole buffer behind the reply.
    const reply = Uint8Array.from(logOf(id).machine.apply(entry).reply);
    return { reply, lines: lines.splice(0), faults: faults.splice(0), ...standingOf(id) };
  },
  snapshot: (id) => logOf(id).machine.snapshot(),
  dueToggle: (id) => Iterator.from(logOf(id).firstCommands()).next().value ?? undefined,
  erase: (id, players) => eraseInParts(logOf(id).parts(), players),
  // The next release migrates the layouts that it changes.
  handOver: (id) => ({ state: logOf(id).machine.snapshot(), lines: [], faults: [] }),
  close: (id) => void logs.delete(id),
};

async function open({ folder, digest, plan, topology }: LogToOpen): Promise<VersionedMachine> {
  await settleCode(folder);
  const features = digest === '' ? stockFeatures : worldFeatures(keptFeatures(folder, digest));
  // The plan may name the features of later code. No entry asks what the log wants.
  const known = plan.features.filter((name) => features.some((feature) => feature.name === name));
  const rules = logRules({ ...plan, features: known }, { features, studio: studioCode(folder, digest), topology });
  // Later code may list a stock feature that the first code has replaced with its own.
  const find: typeof rules.find = (wanted) =>
    rules.find(wanted) ??
    [findFeature(wanted.name)].find((each) => wanted.code === '' && each?.version === wanted.version);
  return createVersionedMachine(
    { ...rules, find, engines: undefined },
    surroundingsOf(topology, plan.number),
    (fault) => faults.push({ ...fault, cause: fault.cause instanceof Error ? fault.cause : String(fault.cause) }),
    (line) => lines.push(structuredClone(line)),
  );
}

function logOf(id: number): VersionedMachine {
  const log = logs.get(id);
  invariant(log !== undefined, 'a log is opened before its first call');
  return log;
}

function standingOf(id: number): FormerStanding {
  return { revision: logOf(id).revision(), isCurrent: true };
}
