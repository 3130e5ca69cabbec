// The options, ports and exit codes that all of an operator's commands share.
import type { Terminal } from '../../adapters/node/terminal.ts';
import type { Clock } from '../../runtime/ports.ts';
import { toType } from './refusals.ts';

export const EXIT_NOT_DONE = 1;
export const EXIT_USAGE = 2;

export interface AskOptions {
  /** The world's folder, absolute. */
  readonly folder: string;
  readonly isJson: boolean;
}

/** A command reaches the machine through these ports. */
export interface CommandPorts {
  readonly terminal: Terminal;
  readonly clock: Clock;
}

export function noWorld(folder: string): string {
  return `No world runs in ${folder}: start one with ${toType('up', folder)}, or name the folder of yours with --data.`;
}
