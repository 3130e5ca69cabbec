// A world with log-ins by e-mail: the client, a gateway and the log of accounts as shipped, in one process.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { openEffectHost } from '../../src/adapters/node/processes/effect-host.ts';
import type { Outcome } from '../../src/base/errors.ts';
import { memoryStore } from '../../src/client/device-store.ts';
import { type CodeRequest, connect, type Player } from '../../src/client/index.ts';
import { type Mail, type Mailer, world } from '../../src/index.ts';
import { quickSecrets } from '../../src/sim/machine/quick-secrets.ts';
import { socketTo } from './tiny-socket.ts';
import { TinyWorld } from './tiny-world.ts';

export const email = 'ann@example.com';
export const ANN = { email, password: 'correct horse' };
export const NEW = { email, password: 'another horse' };

export class MailingWorld {
  readonly mails: Mail[] = [];
  readonly tiny: TinyWorld;
  /** The next check of a password waits for it. */
  pause: Promise<void> | undefined;

  constructor(send: Mailer['send'] = (mail) => this.mails.push(mail)) {
    const own = world({}, { stock: [], email: { send } });
    const verifyPassword: typeof quickSecrets.verifyPassword = async (...words) => {
      const { pause } = this;
      this.pause = undefined;
      await pause;
      return quickSecrets.verifyPassword(...words);
    };
    const ports = { entropy: { bytes: (count: number) => randomBytes(count) }, effects: openEffectHost() };
    this.tiny = new TinyWorld({ ...quickSecrets, verifyPassword }, own, { steam: ({ ticket }) => ticket }, ports);
  }

  at(device = memoryStore(), lost?: (text: string) => boolean) {
    return connect<unknown>('ws://127.0.0.1:7408', { WebSocket: socketTo(this.tiny, lost), device });
  }

  async ask(purpose: CodeRequest['purpose'], to = email): Promise<string> {
    const outcome = await this.at().sendCode({ email: to, purpose });
    await this.tiny.clock.live(5);
    return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
  }

  async code(purpose: CodeRequest['purpose'], to = email): Promise<string> {
    assert.equal(await this.ask(purpose, to), 'done');
    return this.mails.at(-1)?.code ?? assert.fail('no code came');
  }

  async signUp(device = memoryStore()): Promise<Player<unknown>> {
    return this.at(device).signUp({ ...ANN, code: await this.code('verify') }, { remember: true });
  }
}

/** Returns the player's number, or the reason of the refusal. */
export async function resultOf(entering: { outcome(): Promise<Outcome<Player<unknown>>> }): Promise<number | string> {
  const outcome = await entering.outcome();
  if (outcome.kind !== 'done') return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
  outcome.value.session.close();
  return outcome.value.session.player;
}

export const reasonOf = (outcome: Outcome<unknown>): string =>
  outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
