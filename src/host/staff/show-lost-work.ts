// `bluemarble backup --lost-work`: lists the outside work that the world's last restore has taken back.
//
// It reads the list from the world's folder, or else from the bucket. Each run removes newly erased players from it.
import { StartError } from '../../adapters/node/start-error.ts';
import { type LostWorkList, withoutPlayers } from '../../services/restore/lost-work.ts';
import type { Rewind } from '../../services/topology/rewind.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { printResult } from '../core/lines.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { findWorld, type World } from '../core/world-folder.ts';
import { findLostWork } from '../backup/find-lost-work.ts';
import { readLostWork, writeLostWork } from '../backup/lost-work-file.ts';
import {
  COPY_KNOWS_NO_WORK,
  LOSS_KNOWS_NO_WORK,
  summaryOf,
  unknownLines,
  workLines,
} from '../backup/lost-work-lines.ts';
import { withBackupAt } from '../backup/past-world.ts';
import { callUnlessStopped } from './calls.ts';
import { deliverLostOrders } from './deliver-lost-orders.ts';

/** Returns 1 if nobody can know the work. Throws `StartError` without a world, and if a needed bucket fails. */
export async function showLostWork(
  address: string | undefined,
  { folder, isJson, delivers = false }: AskOptions & { readonly delivers?: boolean },
  ports: CommandPorts,
): Promise<number> {
  const found = findWorld(folder);
  if (found === undefined)
    throw new StartError(`${folder} has no world. Run this on one of its machines, and name its folder with --data.`);
  const world = withKeptTopologies(found);
  const { rewind } = world.topology;
  const show = (list: object, lines: readonly string[]): void => printResult(ports.terminal, isJson, list, lines);
  const nothing = { restoredToMs: null, work: [], unknown: [], unlisted: {} };
  if (rewind === undefined || rewind.branch?.isSealed === true) {
    show(nothing, [`This world ${rewind ? 'is only a copy' : 'was never restored'}, so it has lost no outside work.`]);
    return 0;
  }
  const isAfterLoss = rewind.cause === 'loss';
  const isFromBucket = !isAfterLoss && rewind.id.endsWith(`moment-${rewind.branch?.id}`);
  const kept = isFromBucket || isAfterLoss ? readLostWork(folder, rewind) : undefined;
  if (kept === undefined && !isFromBucket) {
    const restoredToMs = rewind.kept?.toMs ?? null;
    const unknown = [{ fromMs: restoredToMs ?? 0, toMs: rewind.atMs }];
    show({ ...nothing, restoredToMs, unknown }, [isAfterLoss ? LOSS_KNOWS_NO_WORK : COPY_KNOWS_NO_WORK]);
    return EXIT_NOT_DONE;
  }
  const known = kept ?? (await fromBucket(address, world, rewind, ports));
  const list = withoutPlayers(known, await erasedIn(world, known, ports));
  writeLostWork(folder, rewind, list);
  show(list, [...list.work.flatMap(workLines), summaryOf(list), ...unknownLines(list)]);
  if (isAfterLoss) ports.terminal.note(`${LOSS_KNOWS_NO_WORK}\n`);
  return delivers ? deliverLostOrders(world, list, ports) : 0;
}

function fromBucket(
  given: string | undefined,
  world: World,
  rewind: Rewind,
  ports: CommandPorts,
): Promise<LostWorkList> {
  const address = given ?? world.topology.backup?.to;
  if (address === undefined)
    throw new StartError(
      'This world has no backup now. Name the one that it came from: `bluemarble backup --lost-work ADDRESS`.',
    );
  const times = { restoredToMs: rewind.kept?.toMs ?? 0, restoredAtMs: rewind.atMs };
  return withBackupAt(address, (bucket) => findLostWork({ bucket, ...times, isLate: () => false }, ports));
}

/** Returns the players whose erasure has begun, as far as the world answers. */
async function erasedIn(world: World, { work }: LostWorkList, ports: CommandPorts): Promise<ReadonlySet<number>> {
  const erased = new Set<number>();
  if (work.every(({ players }) => players.length === 0)) return erased;
  for (let before = Number.MAX_SAFE_INTEGER; before > 0;) {
    const page = await callUnlessStopped(world, { call: 'erasures.list', args: { before } }, ports.clock);
    if (page.kind !== 'done') {
      ports.terminal.note("The world doesn't answer, so this list may name players whom it has erased since.\n");
      break;
    }
    for (const { player } of page.value.erasures) erased.add(player);
    before = page.value.erasures.at(-1)?.number ?? 0;
  }
  return erased;
}
