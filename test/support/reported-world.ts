// Two regions with chat and the log of accounts: what players report there, and what staff see of it.
import assert from 'node:assert/strict';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import type { ChatMessage } from '../../src/wire/calls/regional-calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { cases } from '../../src/system/cases.ts';
import { chat, SAY_PACE } from '../../src/stock/chat.ts';
import { reports } from '../../src/stock/reports.ts';
import { type Answer, AskedGroup } from './asked-group.ts';
import { ASIA, EU } from './linked-logs.ts';
import { LogLinks } from './log-links.ts';

const AUTH = 1;
export const [ANN, BEN, CAT]: readonly [number, number, number] = [1, 2, 3];
export const insult = { why: 'insult', text: null } as const;

export interface ShownCase {
  readonly case: number;
  readonly player: number;
  readonly subject: string;
  readonly seenIn: string;
  readonly reports: number;
}

export class ReportedWorld extends LogLinks {
  readonly auth: AskedGroup;
  readonly eu: AskedGroup;
  readonly asia: AskedGroup;

  constructor(players: number = 3) {
    const topology = withAllFeatures(seedTopology({ world: 'reported' }), []);
    const log = (number: number, features: readonly unknown[]): AskedGroup =>
      new AskedGroup(features as readonly Feature[], surroundingsOf(topology, number));
    const [auth, eu, asia] = [log(AUTH, [accounts, cases]), log(EU, [chat, reports]), log(ASIA, [chat, reports])];
    super(
      new Map([
        [AUTH, auth],
        [EU, eu],
        [ASIA, asia],
      ]),
    );
    for (let player = 1; player <= players; player++)
      auth.serve('accounts.register', { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' });
    this.auth = auth;
    this.eu = eu;
    this.asia = asia;
  }

  /** Returns the number of the message. */
  say(region: AskedGroup, player: number, text: string, channel: string = 'region'): number {
    this.wait(SAY_PACE.everyMs);
    return valueOf<{ number: number }>(region.ask(player, 'chat.say', { channel, text })).number;
  }

  listed(): { readonly open: number; readonly cases: readonly ShownCase[] } {
    return valueOf(this.auth.query(0, 'cases.list'));
  }

  evidence(region: AskedGroup, subject: string): readonly string[] {
    return valueOf<readonly ChatMessage[]>(region.query(0, 'reports.evidence', { subject })).map(({ text }) => text);
  }

  close(number: number): Answer {
    const about = this.auth.query(0, 'cases.get', { case: number });
    const player = about.kind === 'done' ? (about.value as { readonly case: ShownCase }).case.player : BEN;
    return this.auth.serve('cases.close', {
      case: number,
      player,
      isActedOn: false,
      note: 'no rule broken',
      by: 'mara',
    });
  }

  /** Any entry has a log do what is due. */
  passTime(ms: number): void {
    this.wait(ms);
    for (const log of this.logs) log.apply(new Uint8Array(1));
  }
}

export function valueOf<Value>(answer: Answer): Value {
  return answer.kind === 'done' ? (answer.value as Value) : assert.fail(answer.reason);
}
