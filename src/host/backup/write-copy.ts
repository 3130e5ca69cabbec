// Writes a world's files at one moment into an empty bucket, with the same objects as a continuous backup.
//
// `take.ts` calls it with files that no node writes to. It holds one log in memory at a time.
import { AuditHistoryFiles } from '../../adapters/node/audit/audit-history.ts';
import { forgottenPlayers } from '../../adapters/node/audit/audit-log-erasures.ts';
import { renameKeptSources } from '../../adapters/node/code/kept-module.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import type { Bucket, Clock } from '../../runtime/ports.ts';
import { MomentWriter } from '../../services/backup/moment-writer.ts';
import { newTimeline, randomName } from '../../services/backup/timeline.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { codeFolder } from '../core/kept-code.ts';
import { saveWorld, type World } from '../core/world-folder.ts';
import { uploadAuditLog } from './audit-uploads.ts';
import { auditFolder, OWNER, putJson } from './bucket-files.ts';
import type { CutLog, LogSource } from './cut-logs.ts';
import { NodeFacts } from './node-facts.ts';
import { storeIncarnations } from './old-incarnations.ts';
import { WorldUploads } from './world-uploads.ts';

export interface WorldAtMoment {
  /** Its folder has the code, and the nodes' files. */
  readonly world: World;
  /** A world on several machines leaves it out, because each machine gets its keys from the operator. */
  readonly key: Uint8Array | undefined;
  readonly moment: number;
  readonly sources: readonly LogSource[];
  read(source: LogSource): Promise<CutLog>;
}

/** `rest` runs between two steps, and may throw to end the work. Throws `BackupError` if the bucket fails. */
export async function writeCopy(
  bucket: Bucket,
  { world, key, moment, sources, read }: WorldAtMoment,
  { clock, rest }: { readonly clock: Clock; rest(): Promise<void> },
): Promise<void> {
  const { folder, topology } = world;
  const timeline = newTimeline(moment, systemEntropy);
  const name = randomName(systemEntropy);
  await putJson(bucket, OWNER, { id: name, world: topology.world, probe: name });
  const layout = {
    topology: JSON.stringify(topology),
    logs: sources.flatMap(({ number }) => (number === STORE ? [] : number)),
    store: sources.flatMap(({ number, nodes }) => (number === STORE ? nodes.map(({ id }) => id) : [])),
  };
  const writer = new MomentWriter({ bucket, timeline, moment, world: topology.world, layout });
  for (const source of sources) {
    await rest();
    const { node, stored } = await read(source);
    await writer.add(node.id, source, stored);
    if (source.number === STORE) continue;
    const [data, log] = [`${folder}/${node.name}`, source.name];
    const files = new AuditHistoryFiles(data);
    // A restored node writes the lines after the checkpoint again, and marks a gap if earlier ones are missing.
    const upTo = Math.min(stored.snapshot?.index ?? 0, (await files.extent(log)).end);
    const history = { files, forgotten: forgottenPlayers(data, log), isHeld: () => true };
    await uploadAuditLog({ bucket, folder: auditFolder(timeline, log), log, upTo, rest, ...history });
  }
  await storeIncarnations(
    bucket,
    topology.nodes.map((node) => `${folder}/${node.name}`),
  );
  // A world from before 0.3.0 keeps its code under names that a project's compiler would check.
  renameKeptSources(codeFolder(folder));
  saveWorld(world);
  const facts = new NodeFacts({ clock, worldFolder: folder, data: folder, isSupervised: true, file: undefined });
  await new WorldUploads({ bucket, timeline, key, facts, topology: () => topology, seesMajority: () => true }).upload();
  await writer.finish();
}
