// Starts the continuous backup of a world that has never had one, for `bluemarble up --together`.
//
// `restore-options.ts` runs it beside the supervisor. Only the world's first machine acts, because two could claim the
// bucket under different IDs. A backup that an operator has stopped or moved stays as it is.
import { StartError } from '../../adapters/node/start-error.ts';
import { firstMember } from '../backup/empty-machine.ts';
import type { CommandPorts } from '../core/commands.ts';
import { repeat } from '../core/waits.ts';
import { findWorld, isHere } from '../core/world-folder.ts';
import { runSetBackup } from './set-backup.ts';

const AGAIN_MS = 5_000;

/** Tries until the world has a backup, and prints each new reason for a failure. */
export function startFirstBackup(folder: string, to: string, ports: CommandPorts): { stop(): Promise<void> } {
  const { clock, terminal } = ports;
  let noted = '';
  const note = (text: string): void => {
    if (text !== noted) terminal.note(`The first backup: ${text}`);
    noted = text;
  };
  const request = { folder, to, keepMs: undefined, stops: false, isUnattended: true, waitMs: 0, isJson: false };
  const attempt = async (): Promise<void> => {
    const world = findWorld(folder);
    if (world?.topology.backupId !== undefined) return void tries.stop();
    if (world === undefined || !isHere(world, firstMember(world.topology) ?? '')) return;
    await runSetBackup(request, { clock, terminal: { ...terminal, note, print: note } });
  };
  const failed = (cause: unknown): void => {
    if (!(cause instanceof StartError)) throw cause;
    note(`${cause.message}\n`);
  };
  const tries = repeat(clock, AGAIN_MS, () => Promise.resolve().then(attempt).catch(failed));
  return tries;
}
