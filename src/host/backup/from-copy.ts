// Fills a draft folder with the nodes and files of a one-time backup.
//
// `contents.ts` calls it. It never writes to the backup. All nodes keep their machines, so each machine of a world can
// take its own part, and all get the same topology.
import { withAllNodesWhole } from '../../services/restore/restored-topology.ts';
import { editedOffline, namedHere } from '../core/logged-topology.ts';
import { isHere, saveWorld } from '../core/world-folder.ts';
import { KEYS, listNames } from './bucket-files.ts';
import { fetchKey } from './fetch-files.ts';
import { fetchIncarnations } from './old-incarnations.ts';
import { openPastWorld, withBackupAt } from './past-world.ts';
import { type RestorePorts, writeNodes } from './write-moment.ts';

/** `only` names this machine's nodes. Throws `StartError` if the backup can't be read, as without its key. */
export function unpackCopy(
  address: string,
  { draft, only }: { readonly draft: string; readonly only: readonly string[] | undefined },
  ports: RestorePorts,
): Promise<void> {
  return withBackupAt(address, async (bucket) => {
    const past = await openPastWorld(bucket, { address }, draft);
    const topology = editedOffline(past.world.topology, withAllNodesWhole(past.world.topology));
    const world = { ...past.world, topology };
    if ((await listNames(bucket, KEYS)).length > 0) await fetchKey(bucket, draft);
    const part = { ...world, here: only && namedHere(world, only) };
    await writeNodes(part, { bucket, past, ports }, () => []);
    const nodes = topology.nodes.filter(({ name }) => isHere(part, name));
    await fetchIncarnations(
      bucket,
      nodes.map(({ name }) => `${draft}/${name}`),
    );
    saveWorld(world);
  });
}
