// Measures an account with a device: its memory, its bytes in a checkpoint, and the time to restore it.
//
// One state machine alone, without disk or network. Its words are numbers of accounts.
import { createHash } from 'node:crypto';
import type { StateMachine } from '../src/protocols/state-machine.ts';
import { decodeReply, encodeCommand, encodeQuery, OF_A_SERVICE } from '../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../src/wire/schema.ts';
import { enterAsGuest, proofsOf } from '../src/system/proofs.ts';
import { heapBytes } from './heap.ts';
import { mustApply, mustBeDone, prove } from './proof.ts';
import { realLog } from './real-log.ts';
import { table } from './spread.ts';

const BEGAN_MS = 1_790_000_000_000;

export async function benchAccounts(_rounds: number, words: readonly string[]): Promise<void> {
  const counts = words.length === 0 ? [100_000, 1_000_000] : words.map(Number);
  process.stdout.write(table(counts.map(measure), 'CPU time of the process, garbage collection included'));
}

function measure(count: number): Record<string, string> {
  const { snapshot, bytes } = fill(count);
  const machine = realLog('auth');
  const beganMs = cpuMs();
  machine.restore(snapshot);
  const restoreMs = cpuMs() - beganMs;
  for (const player of [1, count]) mustHaveDevice(machine, player);
  return {
    accounts: String(count),
    'bytes of memory each': (bytes / count).toFixed(0),
    'bytes in a checkpoint': (snapshot.length / count).toFixed(0),
    'restore, s for a million': ((restoreMs * 1_000) / count).toFixed(1),
  };
}

function fill(count: number): { readonly snapshot: Uint8Array; readonly bytes: number } {
  const before = heapBytes();
  const machine = realLog('auth');
  for (let index = 1; index <= count; index++) {
    const device = { device: digest(`device ${index}`), key: digest(`key ${index}`), name: 'Pixel 9', isKept: true };
    const args = encodeWith(enterAsGuest.args, device);
    const command = encodeCommand({ ...OF_A_SERVICE, call: 'proofs.enterAsGuest', args });
    mustApply(machine, { index, timeMs: BEGAN_MS + index, command });
  }
  const bytes = heapBytes() - before;
  return { snapshot: machine.snapshot(), bytes };
}

function mustHaveDevice(machine: StateMachine, player: number): void {
  const query = encodeQuery({ player: 0, call: 'proofs.of', args: encodeWith(proofsOf.args, { player }) });
  const value = mustBeDone('proofs.of', decodeReply(machine.query(query, 0, BEGAN_MS)));
  const [device] = decodeWith(proofsOf.value, value).devices;
  prove(device?.device === digest(`device ${player}`), `player ${player} lost their device in the restore`);
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('base64url');
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
