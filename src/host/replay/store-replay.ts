// Brings one copy of the CRDT store to the moment before a convergent call.
//
// Its journal has the results of earlier calls, so no earlier rule runs again.
import { StartError } from '../../adapters/node/start-error.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { endOfState } from '../../runtime/stored-log.ts';
import { storeSurroundings } from '../../services/store/store.ts';
import { storeFeatures } from '../../services/topology/store-plan.ts';
import { decodeCommand, decodeQuery } from '../../wire/calls/command.ts';
import { decodeRecord } from '../../world/convergent/records.ts';
import { ConvergentStates } from '../../world/convergent/states.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import { readable } from '../../world/core/replies.ts';
import type { FoundCall } from './call-sources.ts';
import { withFormerArguments } from './corrected-code.ts';
import { eraseInStore } from './erased-since.ts';
import type { ReplayedWorld } from './log-replay.ts';
import type { Replay, Tables } from './replayed-call.ts';

/** Throws `StartError` if the entry is no call of this copy. */
export function storeReplay({ history, unlogged }: Omit<FoundCall, 'source'>, world: ReplayedWorld): Replay {
  const { code, corrected } = world;
  const { index, timeMs } = { ...endOfState(history), ...unlogged };
  const entry = history.entries.at(-1);
  const record = entry?.kind === 'command' ? decodeRecord(entry.data) : undefined;
  const request = unlogged?.request ?? (record?.kind === 'decided' ? record.command : undefined);
  if (request === undefined) throw new StartError(`Entry ${index} is no call that this copy of the CRDT store ran.`);
  const kept = unlogged && code.studio?.featuresOf?.(unlogged.code);
  const former = kept === undefined ? code.features : worldFeatures(kept);
  const features = corrected === undefined ? former : withFormerArguments(corrected.features, former);
  const open = (failed: (fault: Fault) => void): ConvergentStates => {
    const states = new ConvergentStates({ features: storeFeatures(former), here: storeSurroundings(world), failed });
    if (history.snapshot !== undefined) states.restore(history.snapshot.state);
    for (const each of unlogged === undefined ? history.entries.slice(0, -1) : history.entries)
      if (each.kind === 'command') states.apply({ ...each, command: each.data });
    eraseInStore(states, world.erased, { index, timeMs });
    if (corrected !== undefined) states.become(storeFeatures(features));
    return states;
  };
  const isQuery = unlogged?.kind === 'query';
  return {
    asked: isQuery ? readable(request, decodeQuery) : readable(request, decodeCommand),
    timeMs,
    prepare(failed) {
      const states = open(failed);
      const before = tablesOf(states);
      return () => {
        const reply = isQuery
          ? states.query(request, index, timeMs)
          : states.decide(request, { index: unlogged === undefined ? index : index + 1, timeMs }).reply;
        return { reply, features, moves: [], tables: () => [before, tablesOf(states)] };
      };
    },
  };
}

function tablesOf({ parts }: ConvergentStates): Tables {
  const tables = parts.flatMap(({ feature, view }) =>
    Object.entries(feature.shownTables ?? {}).map(([name, { key }]) => {
      const rows = feature.rowsIn?.(view, name) ?? [];
      const byKey = new Map(rows.map((row) => [JSON.stringify(key.map((column) => row[column])), row]));
      return [`${feature.name}.${name}`, byKey] as const;
    }),
  );
  return new Map(tables);
}
