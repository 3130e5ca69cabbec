// Opens a world's logs in the engines of earlier releases: the package's, or one that the world has kept.
//
// `kept-code.ts` gives this to each node and tool that replays a log. `decider.ts` is the other side.
import { FORMER_ENGINE, keptEngine } from '../../adapters/node/code/kept-engines.ts';
import { isFormerCode } from '../../adapters/node/code/kept-module.ts';
import { PackedEngine } from '../../adapters/node/code/packed-engine.ts';
import { ForeignDataError } from '../../base/errors.ts';
import type { LogPast, StudioCode } from '../../services/topology/log-rules.ts';
import { studioCodeOf } from '../../world/core/feature-versions.ts';
import { FIRST_KEPT_REVISION } from '../../world/core/revision.ts';
import type { FormerLog } from '../../world/former-log.ts';

export interface LogToOpen extends LogPast {
  /** The folder that has `code`. */
  readonly folder: string;
  /** The code that the log began with. It's empty for stock features alone. */
  readonly digest: string;
}

/** A packed engine exports these. The caller numbers its logs. */
export type EngineCalls = {
  readonly [Call in keyof FormerLog]: (id: number, ...args: Parameters<FormerLog[Call]>) => ReturnType<FormerLog[Call]>;
} & { readonly open: (id: number, log: LogToOpen) => Promise<void> };

let lastId = 0;
/** Tools drop a log when they have read it. Its state would stay in the engine's thread. */
const dropped = new FinalizationRegistry<readonly [PackedEngine, number]>(([engine, id]) =>
  engine.release('close', id),
);

/** `current` is the digest of the world's code. */
export function formerEngines(folder: string, current: string): NonNullable<StudioCode['engines']> {
  const code = `${folder}/code`;
  const leastRevision = (digest: string): number =>
    digest === '' || isFormerCode(code, digest) ? 0 : FIRST_KEPT_REVISION;
  return {
    leastRevision,
    open(log, revision) {
      // Each change of code records what the logs began with.
      const digest = log.plan.began === undefined ? current : studioCodeOf(log.plan.began);
      return revision < leastRevision(digest) ? undefined : openIn(packFor(code, revision), { ...log, folder, digest });
    },
  };
}

/** Returns the API level at which 0.4.0 runs this kept code, or `undefined` if it can't load the code. */
export function formerLevelOf(folder: string, digest: string): number | undefined {
  const engine = PackedEngine.use(FORMER_ENGINE);
  try {
    return engine.ask('levelOf', folder, digest) as number | undefined;
  } finally {
    engine.release();
  }
}

function packFor(code: string, revision: number): string {
  const pack = revision < FIRST_KEPT_REVISION ? FORMER_ENGINE : keptEngine(code, revision);
  if (pack !== undefined) return pack;
  throw new ForeignDataError(
    `the log needs the engine of revision ${revision}, which ${code} lacks. ` +
      'Start the world once with its previous release, or put that folder back from a backup',
  );
}

function openIn(pack: string, log: LogToOpen): FormerLog {
  const [engine, id] = [PackedEngine.use(pack), ++lastId];
  const ask = <Call extends keyof FormerLog>(call: Call, ...args: Parameters<FormerLog[Call]>) =>
    engine.ask(call, id, ...args) as ReturnType<FormerLog[Call]>;
  engine.ask('open', id, log);
  const former: FormerLog = {
    restore: (snapshot) => ask('restore', snapshot),
    // A clone would carry the whole buffer behind the command.
    apply: (entry) => ask('apply', { ...entry, command: Uint8Array.from(entry.command) }),
    snapshot: () => ask('snapshot'),
    dueToggle: () => ask('dueToggle'),
    erase: (players) => ask('erase', players),
    handOver: (place, isCopy) => ask('handOver', place, isCopy),
    close: () => void (dropped.unregister(former) && engine.release('close', id)),
  };
  dropped.register(former, [engine, id], former);
  return former;
}
