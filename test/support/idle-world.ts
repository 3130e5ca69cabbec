// The logs of accounts and of the economy, with guests in them, for tests of their removal.
import assert from 'node:assert/strict';
import type { AskWorld } from '../../src/host/staff/remove-guests.ts';
import { serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import { FIND_PLAYED, findPlayed } from '../../src/wire/accounts/played.ts';
import { findFeature } from '../../src/presets/registry.ts';
import { type Answer, AskedGroup } from './asked-group.ts';

export const DAY_MS = 86_400_000;

const PLAYED = { name: FIND_PLAYED, shape: findPlayed };

function groupOf(...names: readonly string[]): AskedGroup {
  return new AskedGroup(names.map((name) => findFeature(name) ?? assert.fail(name)));
}

export function digestOf(text: string | number): string {
  return String(text).padEnd(43, '-');
}

export function valueIn(answer: Answer): unknown {
  return answer.kind === 'done' ? answer.value : assert.fail(answer.reason);
}

export class IdleWorld {
  readonly auth: AskedGroup = groupOf('accounts', 'moderation', 'proofs', 'erasures', 'idle-guests');
  readonly economy: AskedGroup = groupOf('holdings', 'trade', 'shards', 'mail', 'idle-holdings');
  readonly logs: readonly string[] = ['auth', 'economy'];
  #devices = 0;

  /** Asks as the command does. */
  readonly ask: AskWorld = async (call, args, { why, region } = {}) => {
    const group = call.startsWith('idle-holdings.') || region === 'economy' ? this.economy : this.auth;
    if (call === FIND_PLAYED) {
      const query = serviceQuery(PLAYED, findPlayed.args.parse(args, 'args'));
      return { value: serviceValue(PLAYED, group.machine.query(query, group.index, group.timeMs)) as never };
    }
    return { value: valueIn(why === undefined ? group.query(0, call, args) : group.serve(call, args)) as never };
  };

  /** Makes a guest, and returns their number. The devices are numbered from 1. */
  guest({ isKept = true } = {}): number {
    const device = { device: digestOf(++this.#devices), key: digestOf('key'), name: 'phone', isKept };
    return (valueIn(this.auth.serve('proofs.enterAsGuest', device)) as { readonly player: number }).player;
  }

  /** Makes a guest with holdings. */
  holder(): number {
    const player = this.guest();
    valueIn(this.economy.ask(player, 'holdings.open'));
    return player;
  }

  comeBack(device: number): Answer {
    const proof = { device: digestOf(device), key: digestOf('key'), keyNumber: 1, next: digestOf('next') };
    return this.auth.serve('proofs.logInByDevice', proof);
  }
}
