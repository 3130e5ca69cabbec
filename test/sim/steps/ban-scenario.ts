// Staff ban a player, lift the ban, and ban the player again, while the player goes on trading.
//
// The log of accounts decides, and its leader tells the others. In the end each log knows the latest word on the player, and refuses or accepts by
// it. A log that has learned of the last ban accepts nothing of the player's any more, whatever comes late.
import {
  decodeReply,
  encodeCommand,
  SERVICE_SESSION_END_MS,
  SERVICE_SESSIONS,
  serviceCommand,
} from '../../../src/wire/calls/command.ts';
import { sanctionKeyOf, isInForce, knownSanctions, type Sanction } from '../../../src/wire/staff/sanction-calls.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { SanctionsOutbox } from '../../../src/services/sanctions/sanctions-outbox.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts, registerAccount } from '../../../src/system/accounts.ts';
import { holdings } from '../../../src/system/holdings.ts';
import { moderation } from '../../../src/system/moderation.ts';
import { sanctions } from '../../../src/system/sanctions.ts';
import { trade } from '../../../src/system/trade.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { dispatchFor, playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [AUTH, ECONOMY] = [1, 2];
const LOGS = [
  { number: AUTH, name: 'auth' },
  { number: ECONOMY, name: 'economy' },
];
const [ANN, BEN] = [1, 2];
const HOUR_MS = 3_600_000;
const TRADE_EVERY_MS = 500;
const DECISIONS = ['ban', 'unban', 'ban'] as const;
const NO_TROUBLES = { report: () => {}, end: () => {} };

export const banScenario: Scenario = {
  name: 'a player who is banned twice',
  invariant: 'SANCTION',
  parties: ['auth', 'economy', 'staff', 'player'],
  shipped: ['auth'],
  play: (faults) => new Ban(faults).play(),
};

class Ban {
  readonly #harness: Harness;
  readonly #groups: ReadonlyMap<number, SteppedGroup>;
  /** How many of the decisions are made. */
  #decided = 0;
  #trades = 0;
  /** The player was refused after the last ban. */
  #isStopped = false;
  #broken: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    const harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    this.#harness = harness;
    const group = (number: number, name: string, features: readonly unknown[]): SteppedGroup => {
      const here = { number, name, otherRegions: [], homeOf: () => undefined };
      const leads = (life: VirtualProcess): (() => void) => {
        const { clock } = life;
        return dispatchFor(life, {
          groups: this.#groups,
          number,
          outboxes: (log, route) => [new SanctionsOutbox(log, { clock, route, troubles: NO_TROUBLES, logs: LOGS })],
        });
      };
      return new SteppedGroup(harness, {
        here,
        features: features as readonly Feature[],
        ...(number === AUTH ? { leads } : {}),
      });
    };
    const auth = group(AUTH, 'auth', [accounts, sanctions, moderation]);
    const economy = group(ECONOMY, 'economy', [holdings, trade, sanctions]);
    this.#groups = new Map([
      [AUTH, auth],
      [ECONOMY, economy],
    ]);
    for (const player of [ANN, BEN]) {
      auth.found(
        serviceCommand(
          { name: 'accounts.register', shape: registerAccount },
          { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' },
        ),
      );
      economy.found(playersCommand(player, 1, 'holdings.open', new Uint8Array(0)));
    }
    harness.join('staff', (life) => this.#decide(life), true);
    harness.join('player', (life) => this.#trade(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#isStopped && LOGS.every(({ number }) => this.#listOf(number).length > 0),
      state: () =>
        `${this.#decided} decisions are made, and the logs know ${JSON.stringify(LOGS.map(({ number }) => this.#listOf(number)))}`,
      wrong: () => this.#broken ?? this.#difference(),
    });
  }

  /** One decision after the other, each by a command of its own: a log makes it once. */
  #decide(life: VirtualProcess): void {
    const decision = DECISIONS[this.#decided];
    if (decision === undefined) return;
    const number = this.#decided + 1;
    const { name, shape } = callOf(moderation as Feature, decision);
    const said = { player: ANN, reason: `ban ${number}`, note: '', by: 'mara', forMs: HOUR_MS, report: null };
    const head = {
      session: SERVICE_SESSIONS + 1,
      sessionExpiresAtMs: SERVICE_SESSION_END_MS,
      number,
      answeredBelow: number,
      player: 0,
    };
    this.#groups
      .get(AUTH)
      ?.askUntil(life, encodeCommand({ ...head, call: name, args: encodeWith(shape.args, said) }), () => {
        this.#decided = number;
        this.#decide(life);
        return true;
      });
  }

  #trade(life: VirtualProcess): void {
    const economy = this.#groups.get(ECONOMY);
    const number = (this.#trades += 1) + 1;
    const isKnown = this.#isLastBanIn(ECONOMY);
    const { name, shape } = callOf(trade as Feature, 'give');
    economy?.ask(
      life,
      playersCommand(ANN, number, name, encodeWith(shape.args, { to: BEN, gold: 1, items: [] })),
      (answer) => {
        if (answer.kind !== 'answered') return;
        const reply = decodeReply(answer.reply);
        if (reply.kind === 'done' && isKnown) this.#broken = 'the economy knows of the ban, and a trade was done';
        if (reply.kind === 'rejected' && reply.reason === 'player-banned' && isKnown) this.#isStopped = true;
      },
    );
    if (!this.#isStopped) life.clock.wakeAt(life.clock.monotonicMs() + TRADE_EVERY_MS, () => this.#trade(life));
  }

  #listOf(log: number): readonly Sanction[] {
    return this.#groups.get(log)?.see(0, knownSanctions.name, knownSanctions.shape, { after: 0 })?.list ?? [];
  }

  #isLastBanIn(log: number): boolean {
    return this.#listOf(log).some(({ reason }) => reason === `ban ${DECISIONS.length}`);
  }

  #difference(): string | undefined {
    const wrong = LOGS.find(
      ({ number }) =>
        !this.#isLastBanIn(number) || !this.#listOf(number).every((each) => isInForce(each, this.#harness.wallMs)),
    );
    if (wrong === undefined) return undefined;
    const known = this.#listOf(wrong.number)
      .map((each) => `${sanctionKeyOf(each)} (${each.reason}, until ${each.untilMs})`)
      .join();
    return `the player is banned, and ${wrong.name} goes by ${known === '' ? 'nothing' : known}`;
  }
}
