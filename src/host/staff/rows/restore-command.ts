// `bluemarble rows restore`: opens the logs of a moment from the continuous backup, and previews or restores one table.
import { StartError } from '../../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { originOf } from '../../../services/backup/backup-id.ts';
import { logsOfTable } from '../../../services/outside/table-search.ts';
import type { OpenedLog } from '../../../world/rows/rows-under-way.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../../core/commands.ts';
import { type PastWorld, withPastWorld } from '../../backup/past-world.ts';
import { isCodeKept, keptFeatures } from '../../core/kept-code.ts';
import { withKeptTopologies } from '../../core/logged-topology.ts';
import { worldIn } from '../calls.ts';
import { PastTable } from './past-table.ts';
import { type RowsRequest, valuesIn } from './row-commands.ts';
import { type RestoredTable, restoredTable } from './row-differences.ts';
import { type RestoreScope, SavedPreview } from './saved-preview.ts';
import { TableRestore } from './table-restore.ts';

export interface RestoreRequest extends RowsRequest {
  readonly at?: { readonly atMs: number | undefined };
  readonly backup?: string;
  /** Names the preview to carry out. */
  readonly do?: string;
}

/** Throws `StartError` for a backup, a preview or a table that it can't use. */
export async function restoreRows(
  request: RestoreRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { table, region, backup: address, at, why = '' } = request;
  const [where, fault] = [valuesIn(request.where, ports), usageFault(request)];
  if (fault !== undefined) ports.terminal.note(`${fault}\n`);
  if (where === undefined || fault !== undefined) return EXIT_USAGE;
  const found = worldIn(folder, ports.terminal);
  if (found === undefined) return EXIT_NOT_DONE;
  const world = withKeptTopologies(found);
  const { digest } = world.own ?? {};
  if (digest === undefined || !isCodeKept(folder, digest))
    throw new StartError(
      "This command needs your game's code. Run it on one of the world's machines, without a staff key.",
    );
  const restored = restoredTable(keptFeatures(folder, digest), table);
  const saved = request.do === undefined ? undefined : new SavedPreview(folder, request.do);
  const scope = saved?.scope ?? { table, where, region, address, atMs: at?.atMs };
  if (scope.table !== table) throw new StartError(`This preview is for ${scope.table}, so nothing was changed.`);
  const refuse = (cause: unknown): never => {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new StartError(`${table} can't be restored in this way: ${cause.message}.`, { cause });
  };
  const { past, atMs } = await withPastWorld({ folder, address: scope.address, atMs: scope.atMs }, async (then) => {
    if (originOf(then.world.topology.backupId) !== originOf(world.topology.backupId))
      throw new StartError("This backup is another world's, so nothing was changed. Leave out --backup.");
    return { past: await pastTable(then, restored, scope).catch(refuse), atMs: then.atMs };
  });
  const restore = new TableRestore({ ...restored, ...ports, world, scope: { ...scope, atMs }, past, isJson });
  return (saved === undefined ? restore.preview() : restore.carryOut(saved, why)).catch(refuse);
}

function usageFault({ at, do: preview, where, region, backup, why = '' }: RestoreRequest): string | undefined {
  if (preview === undefined) return at === undefined ? 'Name the moment, such as --at "10m ago".' : undefined;
  if ((at ?? region ?? backup ?? where[0]) !== undefined)
    return 'The preview has fixed the moment and the rows. With --do, give only the table and --why.';
  return why === '' ? 'The audit log needs a reason. Add --why, such as --why "bad publish".' : undefined;
}

/** Opens one region's logs at a time. */
async function pastTable(then: PastWorld, { feature, table }: RestoredTable, scope: RestoreScope): Promise<PastTable> {
  const past = new PastTable(feature, table);
  // The table may have had owners or another name then, so all shards count.
  const [logs = []] = [feature.name, feature.formerly ?? []]
    .flat()
    .map((name) => logsOfTable(then.world.topology, { name, promise: feature.promise }))
    .filter(({ length }) => length > 0);
  if (logs.length === 0) throw new InvalidInputError(`the world had no feature ${feature.name} then`);
  for (const [region, some] of Map.groupBy(logs, (log) => log.region)) {
    if (region !== null && region !== (scope.region ?? region)) continue;
    const opened: OpenedLog[] = [];
    for (const { number } of some) opened.push({ number, parts: (await then.open(number)).machine.parts() });
    past.add(region, opened);
  }
  return past;
}
