// Reads what processes, disks and this process's sockets have used.
//
// `host/load` and the benchmarks call it. Only Linux reports on disks and on other processes.
import { subscribe } from 'node:diagnostics_channel';
import { readFileSync, statSync } from 'node:fs';
import type { Socket } from 'node:net';

const TICK_MS = 10;
const SECTOR_BYTES = 512;

export interface ProcessUsage {
  /** This counts all threads, in user and kernel mode. */
  readonly processorMs: number;
  readonly residentBytes: number;
}

/** Returns `undefined` if the process has ended, or the system doesn't say. */
export function usageOf(pid: number): ProcessUsage | undefined {
  const stat = readIfThere(`/proc/${pid}/stat`);
  const kibibytes = /^VmRSS:\s*(\d+)/m.exec(readIfThere(`/proc/${pid}/status`) ?? '')?.[1];
  if (stat === undefined || kibibytes === undefined) return undefined;
  // The times are fields 14 and 15. We count from the end of the name, which may hold spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return { processorMs: (Number(fields[11]) + Number(fields[12])) * TICK_MS, residentBytes: Number(kibibytes) * 1_024 };
}

/**
 * Returns what all programs have written to this folder's disk, or `undefined` if it isn't known. A process's own
 * `write_bytes` is far too high, because it counts whole folios of the page cache.
 */
export function bytesWrittenToDiskOf(folder: string): number | undefined {
  const { dev } = statSync(folder);
  const device = `${(dev >>> 8) & 0xfff}:${(dev & 0xff) | ((dev >>> 12) & 0xfff00)}`;
  const sectors = readIfThere(`/sys/dev/block/${device}/stat`)?.trim().split(/\s+/)[6];
  return sectors === undefined ? undefined : Number(sectors) * SECTOR_BYTES;
}

export interface OwnUsage {
  readonly processorMs: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

/** Returns a function that reads this process's usage. It counts the connections that are opened from now on. */
export function watchOwnUsage(): () => OwnUsage {
  const open = new Set<Socket>();
  const closed = { bytesRead: 0, bytesWritten: 0 };
  subscribe('net.client.socket', (message) => {
    const { socket } = message as { readonly socket: Socket };
    open.add(socket);
    socket.once('close', () => {
      open.delete(socket);
      closed.bytesRead += socket.bytesRead;
      closed.bytesWritten += socket.bytesWritten;
    });
  });
  const total = (of: keyof typeof closed): number => [...open].reduce((sum, socket) => sum + socket[of], closed[of]);
  return () => {
    const { user, system } = process.cpuUsage();
    return {
      processorMs: (user + system) / 1_000,
      receivedBytes: total('bytesRead'),
      sentBytes: total('bytesWritten'),
    };
  };
}

function readIfThere(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause) return undefined;
    throw cause;
  }
}
