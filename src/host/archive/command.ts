// `bluemarble world archive`: enters the audit log of all nodes on this machine into an archive, at once and to the
// end.
//
// Needs no running world, and does not disturb one that keeps the same archive.
import { openArchive } from '../../adapters/archive/open.ts';
import { trimAuditLog, type TrimResult } from '../../adapters/node/audit/audit-log-file.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import type { Archive, EngineAnswer } from '../../runtime/ports.ts';
import { NO_DAYS } from '../../wire/staff/daily-sums.ts';
import { EXIT_NOT_DONE } from '../core/commands.ts';
import { byteCount, grouped, printResult } from '../core/lines.ts';
import { toType } from '../core/refusals.ts';
import { auditFoldersIn, findWorld, type World } from '../core/world-folder.ts';
import { askWhatIsArchived } from './archived-files.ts';
import { readDailySums } from './daily-sums.ts';
import { LostHistory } from './lost-history.ts';
import { type LogProgress, Projector } from './projector.ts';
import { clearForRebuild, hasTrimmedGroup, readersOf } from './rebuild.ts';

const TOLD_EVERY_MS = 1_000;

export interface FillArchiveOptions {
  readonly folder: string;
  /** `undefined`: the one that the world uses. */
  readonly address: string | undefined;
  readonly isRebuilt: boolean;
  /** Removes from the nodes' audit logs what the archive has; with a number also the oldest beyond so many bytes a node. */
  readonly trims?: true | number | undefined;
  readonly isJson: boolean;
}

export async function fillArchive(options: FillArchiveOptions, terminal: Terminal): Promise<number> {
  const { folder, isRebuilt, isJson, trims } = options;
  const world = findWorld(folder);
  const address = options.address ?? world?.topology.engines?.archive;
  if (world !== undefined && trims !== undefined) return trim(world, { trims, address, isJson }, terminal);
  if (world === undefined || address === undefined) {
    const use = `name one with --in, or give it one with ${toType('up', folder)} --engine archive=sqlite:`;
    const why = world === undefined ? 'There is no world in' : 'No archive is used by the world in';
    terminal.note(`${why} ${folder}: ${world === undefined ? 'name its folder with --data' : use}.\n`);
    return EXIT_NOT_DONE;
  }
  if (isRebuilt && hasTrimmedGroup(world)) {
    terminal.note(
      'Not rebuilt: older parts of the audit log were removed with --trim, so only this archive may still have them. ' +
        'To make another archive of what is left, name it with --in and leave out --rebuild.\n',
    );
    return EXIT_NOT_DONE;
  }
  const archive = await openArchive(address, { folder, world: world.topology.world, stock: world.own?.stock });
  try {
    const cleared = isRebuilt ? await clearForRebuild(archive, world) : undefined;
    const filled = cleared === undefined || cleared.kind === 'done' ? await fill(archive, world, terminal) : cleared;
    if (filled.kind !== 'done') {
      terminal.note(`The archive could not be brought up to date: ${filled.why}.\n`);
      return EXIT_NOT_DONE;
    }
    printResult(
      terminal,
      isJson,
      filled.value,
      filled.value.map(({ log, place }) => `${log}: has all up to entry ${grouped(place)}`),
    );
    await noteGaps(archive, terminal);
    return 0;
  } finally {
    await archive.close();
  }
}

/** Says which logs the archive has only in part, for example because they were trimmed before it began. */
export async function noteGaps(archive: Archive, terminal: Pick<Terminal, 'note'>): Promise<void> {
  const gaps = await archive.gaps();
  if (gaps.kind !== 'done' || gaps.value.length === 0) return;
  const logs = [...new Set(gaps.value.map(({ log }) => log))].join(', ');
  terminal.note(
    `The archive lacks some entries of ${logs}, so it may lack rows that last changed there. Its table \`gaps\` lists them.\n`,
  );
}

async function trim(
  world: World,
  {
    trims,
    address,
    isJson,
  }: { readonly trims: true | number; readonly address: string | undefined; readonly isJson: boolean },
  terminal: Terminal,
): Promise<number> {
  const { folder, topology } = world;
  if (address === undefined && trims === true) {
    terminal.note(
      'Nothing was removed: this world has no archive, so its audit logs are the only record of who gave what to whom. ' +
        'To remove the oldest part anyway, say how much each node keeps: --trim 20GB.\n',
    );
    return EXIT_NOT_DONE;
  }
  // Afterwards, nothing else could supply the charts with these days.
  const everything = { span: NO_DAYS, countMs: Infinity };
  const summed = topology.engines?.archive === undefined ? await readDailySums(world, everything) : undefined;
  if (summed !== undefined && summed.kind !== 'done')
    terminal.note(`The charts will lack the removed days, because their sums can't be stored: ${summed.why}.\n`);
  const archive = address === undefined ? undefined : await openArchive(address, { folder, world: topology.world });
  try {
    const trimmed = await trimWorld(world, { archive, bytesMax: trims === true ? undefined : trims });
    if (trimmed.kind !== 'done') {
      terminal.note(`Nothing was removed, because the archive could not be asked what it has: ${trimmed.why}.\n`);
      return EXIT_NOT_DONE;
    }
    printResult(terminal, isJson, trimmed.value, trimmed.value.map(trimmedLine));
    return 0;
  } finally {
    await archive?.close();
  }
}

/** Until there is no more, or what comes is entered by the nodes. */
async function fill(archive: Archive, world: World, terminal: Terminal): Promise<EngineAnswer<readonly LogProgress[]>> {
  let reportedAtMs = systemClock.monotonicMs();
  const projector = new Projector({
    archive,
    readers: readersOf(world),
    lostHistory: new LostHistory(readersOf(world), () => world.topology.rewind),
    isOurs: () => true,
    // All audit logs that there are have been asked.
    mayPassGap: () => true,
    notify({ log, place, isBehind }) {
      if (!isBehind || systemClock.monotonicMs() - reportedAtMs < TOLD_EVERY_MS) return;
      reportedAtMs = systemClock.monotonicMs();
      terminal.note(`${log}: at entry ${grouped(place)}\n`);
    },
  });
  for (;;) {
    const round = await projector.round();
    if (round.kind !== 'done' || !round.value.some(({ isBehind }) => isBehind)) return round;
  }
}

interface TrimmedNode extends TrimResult {
  readonly node: string;
}

/** Without an archive only the limit counts. `bytesMax`: of each node. */
export async function trimWorld(
  world: World,
  { archive, bytesMax }: { readonly archive: Archive | undefined; readonly bytesMax: number | undefined },
): Promise<EngineAnswer<readonly TrimmedNode[]>> {
  const archived = archive && (await askWhatIsArchived(archive, systemClock.wallMs()));
  if (archived !== undefined && archived.kind !== 'done') return archived;
  const mayGo = archived?.value ?? (() => false);
  const value = auditFoldersIn(world).map((folder) => {
    return { node: folder.slice(world.folder.length + 1), ...trimAuditLog(folder, { mayGo, bytesMax }) };
  });
  return { kind: 'done', value };
}

function trimmedLine({ node, removedBytes, leftBytes }: TrimmedNode): string {
  return `${node}: removed ${byteCount(removedBytes)} of its audit log, kept ${byteCount(leftBytes)}`;
}
