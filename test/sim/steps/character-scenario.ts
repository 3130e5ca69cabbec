// Two players try to play Ann's second character, while Ann creates a third and staff mute and ban the second.
//
// Only Ann gets sessions, and none after the ban. In the end, all of Ann's characters have both sanctions.
import { accounts, registerAccount } from '../../../src/system/accounts.ts';
import { characters, createCharacter, playCharacter } from '../../../src/system/characters.ts';
import { erasures } from '../../../src/system/erasures.ts';
import { moderation } from '../../../src/system/moderation.ts';
import { proofs } from '../../../src/system/proofs.ts';
import { CHARACTERS } from '../../../src/wire/accounts/character-calls.ts';
import { decodeReply, type Reply, SERVICE_SESSION_END_MS, serviceCommand } from '../../../src/wire/calls/command.ts';
import { decidedSanctions } from '../../../src/wire/staff/sanction-calls.ts';
import { decodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import { setupFeature, withCharacters } from '../../../src/world/core/world-setup.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [ANN, BEN, SECOND] = [1, 2, 3];
const HOUR_MS = 3_600_000;
const FEATURES = [withCharacters(setupFeature([]), 4), accounts, moderation, proofs, erasures, characters];
const CREATE = { name: `${CHARACTERS}.create`, shape: createCharacter };
const PLAY = { name: `${CHARACTERS}.play`, shape: playCharacter };

interface Step {
  readonly command: Uint8Array;
  /** Returns what is wrong with the answer, if anything. */
  readonly judge: (reply: Reply) => string | undefined;
}

export const characterScenario: Scenario = {
  name: 'an account whose character is banned',
  invariant: 'CHARACTER',
  parties: ['auth', 'callers'],
  shipped: ['auth'],
  play: (faults) => new BannedCharacter(faults).play(),
};

class BannedCharacter {
  readonly #harness: Harness;
  readonly #auth: SteppedGroup;
  readonly #characters = [ANN, SECOND];
  readonly #steps: readonly Step[] = [
    { command: play(ANN), judge: ({ kind }) => (kind === 'done' ? undefined : "Ann can't play her character") },
    { command: play(BEN), judge: ({ kind }) => (kind === 'done' ? "Ben plays Ann's character" : undefined) },
    { command: impose('mute', SECOND), judge: () => undefined },
    { command: create('third'), judge: (reply) => this.#created(reply) },
    { command: impose('ban', SECOND), judge: () => undefined },
    { command: play(ANN), judge: ({ kind }) => (kind === 'done' ? 'a banned account plays a character' : undefined) },
    { command: create('fourth'), judge: ({ kind }) => (kind === 'done' ? 'a banned account creates one' : undefined) },
  ];
  #done = 0;
  #broken: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#auth.changeCode());
    const here = { number: 1, name: 'auth', otherRegions: [], homeOf: () => undefined };
    this.#auth = new SteppedGroup(this.#harness, { here, features: FEATURES as readonly unknown[] as Feature[] });
    for (const name of ['ann', 'ben']) {
      const account = { name, credential: new Uint8Array(1), nonce: 'one' };
      this.#auth.found(serviceCommand({ name: 'accounts.register', shape: registerAccount }, account));
    }
    this.#auth.found(create('second'));
    this.#harness.join('callers', (life) => this.#goOn(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#done === this.#steps.length,
      state: () => `${this.#done} calls are answered`,
      wrong: () => this.#broken ?? this.#missingSanction(),
    });
  }

  #goOn(life: VirtualProcess): void {
    const step = this.#steps[this.#done];
    if (step === undefined) return;
    this.#auth.askUntil(life, step.command, (reply) => {
      const wrong = step.judge(decodeReply(reply));
      this.#broken ??= wrong;
      this.#done += 1;
      this.#goOn(life);
      return true;
    });
  }

  /** A repeat that made another character would answer with a higher number. */
  #created(reply: Reply): string | undefined {
    if (reply.kind !== 'done') return `the third character is refused: ${reply.reason}`;
    const { player } = decodeWith(createCharacter.value, reply.value);
    this.#characters.push(player);
    return player === SECOND + 1 ? undefined : 'one call has created two characters';
  }

  #missingSanction(): string | undefined {
    const { list = [] } = this.#auth.see(0, decidedSanctions.name, decidedSanctions.shape, { after: 0 }) ?? {};
    const has = (player: number, kind: string): boolean =>
      list.some((each) => each.player === player && each.kind === kind);
    const spared = this.#characters.find((player) => !has(player, 'ban') || !has(player, 'mute'));
    return spared === undefined ? undefined : `character ${spared} lacks the account's ban or mute`;
  }
}

function sessionOf(account: number) {
  return { account, session: account, expiresAtMs: SERVICE_SESSION_END_MS };
}

function play(account: number): Uint8Array {
  return serviceCommand(PLAY, { ...sessionOf(account), player: SECOND });
}

function create(nonce: string): Uint8Array {
  return serviceCommand(CREATE, { ...sessionOf(ANN), nonce, isFull: false });
}

function impose(kind: 'ban' | 'mute', player: number): Uint8Array {
  const said = { player, reason: 'cheating', note: '', by: 'mara', forMs: HOUR_MS, report: null };
  return serviceCommand(callOf(moderation as Feature, kind), said);
}
